/** The back end of the hit counter, whatever starts it. */
export const REDIS = {
  /** The name by which the front end finds it. */
  host: "redis",
  /** TCP port, redis' own default. */
  port: 6379,
  // A hit is on the disk before the reply. With redis' default, `everysec`, a busy disk delays the
  // write until after it.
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
  // The image starts as root, walks the private data of the user redis (DAC_OVERRIDE), and switches
  // to that user. init needs KILL to signal that process.
  capabilities: ["CHOWN", "DAC_OVERRIDE", "KILL", "SETGID", "SETUID"],
  /** Folder of its data. */
  data: "/data",
} as const;

/** Its front end. */
export const WEB = {
  /** TCP port, as in the tutorial's `app.py`. */
  port: 5000,
  healthcheck: "curl -fsS http://127.0.0.1:5000/healthz",
  environment: { REDIS_HOST: REDIS.host },
} as const;
