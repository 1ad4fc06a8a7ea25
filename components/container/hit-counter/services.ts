/** Settings of redis, the hit counter's back end, shared by every way of deploying the counter. */
export const REDIS = {
  /** The hostname at which the web front end reaches redis. */
  host: "redis",
  /** The TCP port that redis listens on, which is the default port of redis. */
  port: 6379,
  // `--appendfsync always` makes redis write each hit to disk before replying. With the default,
  // `everysec`, a busy disk can delay the write until after the reply, so a crash could lose the
  // hit.
  command: [
    "redis-server",
    "--appendonly",
    "yes",
    "--appendfsync",
    "always",
    "--dir",
    "/data",
    "--bind",
    "*",
    "--protected-mode",
    "no",
  ],
  healthcheck: "redis-cli ping | grep -q PONG",
  // The redis image starts as root, walks the private data folder of the user redis (which needs
  // DAC_OVERRIDE), and then switches to that user. The container's init process needs KILL to
  // signal a process of another user.
  capabilities: ["CHOWN", "DAC_OVERRIDE", "KILL", "SETGID", "SETUID"],
  /** The folder in the container where redis stores its data. */
  data: "/data",
} as const;

export const WEB = {
  /** The TCP port that the front end listens on, as in the tutorial's `app.py`. */
  port: 5000,
  healthcheck: "curl -fsS http://127.0.0.1:5000/healthz",
  environment: { REDIS_HOST: REDIS.host },
} as const;
