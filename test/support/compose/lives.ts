/** A Compose file, and what `up` makes of the file. */
export interface LifeCase {
  readonly services: Record<string, object>;
  /** The script that the Dockerfile in the folder `web` runs. */
  readonly build?: string;
  /** For a later deploy: a script that runs after a first deploy. `$P` is the project's name. */
  readonly meanwhile?: string;
  /** For a later deploy: the services that change. */
  readonly edit?: Record<string, object>;
  readonly healthTimeoutSec?: number;
  /** The result of `docker compose up --wait`. */
  readonly compose: "serves" | "fails";
  /** Set only for a difference that docs/reference/compose-files.md lists. */
  readonly ours?: "serves";
  /** Texts in our output. */
  readonly named?: readonly string[];
  /** A service that the later deploy must neither replace nor restart. */
  readonly untouched?: string;
  /** The order in which the later deploy stops services. */
  readonly stops?: readonly string[];
}

export function lifeCases(image: string): Record<string, LifeCase> {
  const sleeper = { image, init: true };
  const running = (script: string) => ({ ...sleeper, command: ["sh", "-c", script] });
  const healthcheck = { test: "[ -e /well ]", interval: "1s", retries: 40 };
  const wellAfter = (seconds: number, retries = 40) => ({
    ...running(`rm -f /well; sleep ${seconds}; touch /well; exec sleep 9999`),
    healthcheck: { ...healthcheck, retries },
  });
  const needing = (condition: string, more = {}) => ({
    ...sleeper,
    depends_on: { db: { condition: `service_${condition}`, ...more } },
  });
  const changed = { environment: { VERSION: "2" } };
  const sicken = `docker exec $P-db-1 rm /well
    until docker inspect $P-db-1 | grep -q unhealthy; do sleep 1; done`;
  const built = { build: "web", init: true };
  return {
    "a service with a port and a health check daemonises": {
      services: { web: { ...running("httpd"), ports: ["80"], healthcheck } },
      compose: "fails",
      named: ["code 0", "ports, healthcheck"],
    },
    "a service exits with 1 while another is starting": {
      services: {
        web: running("sleep 6; echo no-such-table; exit 1"),
        db: wellAfter(14),
        last: needing("healthy"),
      },
      compose: "fails",
      named: ["code 1", "no-such-table"],
    },
    "a service needs the name of a service whose build is slow": {
      services: {
        proxy: running("sleep 3; ping -c 1 web. && exec sleep 9999"),
        web: built,
      },
      build: "sleep 15",
      compose: "serves",
    },
    "a build fails while another service changes": {
      services: { db: sleeper },
      edit: { db: { ...sleeper, ...changed }, web: built },
      build: "sleep 3; false",
      compose: "fails",
      untouched: "db",
    },
    "a pull fails while another service changes": {
      services: { db: sleeper },
      edit: { db: { ...sleeper, ...changed }, web: { image: "127.0.0.1:1/absent" } },
      compose: "fails",
      named: ["connection refused"],
      untouched: "db",
    },
    "a database is replaced under a dependent with restart: true": {
      services: { db: sleeper, web: needing("started", { restart: true }) },
      edit: { db: { ...sleeper, ...changed } },
      compose: "serves",
      stops: ["web", "db"],
    },
    "a start outlasts the health check and the time limit": {
      services: { db: wellAfter(999, 1) },
      healthTimeoutSec: 3,
      compose: "fails",
      named: ["3 s", "healthTimeoutSec"],
    },
    "a start outlasts the health check and the default limit, but not healthTimeoutSec": {
      services: { db: wellAfter(68, 1) },
      healthTimeoutSec: 200,
      compose: "fails",
      ours: "serves",
    },
    "an unchanged service has become unhealthy": {
      services: { db: wellAfter(0, 2) },
      meanwhile: sicken,
      healthTimeoutSec: 8,
      compose: "fails",
      named: ["db-1", "Health check"],
      untouched: "db",
    },
    "a new service needs the health of an unhealthy database": {
      services: { db: wellAfter(0, 2) },
      meanwhile: sicken,
      edit: { web: needing("healthy") },
      healthTimeoutSec: 8,
      compose: "fails",
      named: ["db-1", "Health check"],
    },
    "a new service needs the health of a database that is starting again": {
      services: {
        db: {
          ...running("sleep 15; exec httpd -f"),
          healthcheck: { ...healthcheck, test: "netstat -ltn | grep :80" },
        },
      },
      meanwhile: "docker restart $P-db-1",
      edit: {
        web: { ...needing("healthy"), ...running("nc db 80 </dev/null && exec sleep 9999") },
      },
      compose: "serves",
      untouched: "db",
    },
    "a server has exited with 0 soon after its start": {
      services: { web: { ...running("until rm /quit; do sleep 1; done"), expose: ["80"] } },
      meanwhile: "docker exec $P-web-1 touch /quit; docker wait $P-web-1",
      compose: "serves",
    },
    "a task with a dependent exits with 0": {
      services: { db: running("true"), web: needing("started") },
      compose: "fails",
      ours: "serves",
      named: ["warning", "db-1", "restart"],
    },
    "a dependency that is not required fails": {
      services: { db: running("false"), web: needing("started", { required: false }) },
      compose: "fails",
      ours: "serves",
      named: ["warning", "required: false"],
    },
    "a job completes before a service without a CPU quota": {
      services: {
        db: running("true"),
        web: { ...needing("completed_successfully"), cpu_quota: -1 },
      },
      compose: "serves",
    },
  };
}
