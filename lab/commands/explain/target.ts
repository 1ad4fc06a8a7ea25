import { isIPv6 } from "node:net";
import { bracketedIpv6 } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import type { TargetService } from "../../network/diagnosis/service.ts";

const PORTS = new Map(
  Object.entries({
    amqp: 5672,
    amqps: 5671,
    http: 80,
    https: 443,
    mariadb: 3306,
    mongodb: 27017,
    mqtt: 1883,
    mysql: 3306,
    nats: 4222,
    postgres: 5432,
    postgresql: 5432,
    redis: 6379,
    rediss: 6379,
    ssh: 22,
    ws: 80,
    wss: 443,
  }),
);

/**
 * Captures the scheme and the `host:port` part of a URL. The scheme may have a prefix or a driver,
 * as in `jdbc:mysql://` and `postgresql+psycopg://`.
 */
const IN_URL = /^(?:jdbc:)?([a-z][a-z\d]*)(?:\+\w+)?:\/\/(?:[^/]*@)?([^/?#;]*)/i;
const NAME_AND_PORT =
  /^(?:((?:\w[\w-]{0,62}\.)*\w[\w-]{0,62}\.?)|\[([\da-f:]+)\])(?::(\d{1,5})(?:\/(tcp|udp))?)?$/i;

export interface RequestedTarget extends TargetService {
  readonly name: string;
}

/**
 * Parses a destination written as `NAME[:PORT[/udp]]` or as a URL. `given` is the value of
 * `--port`, which applies if the text has no port.
 */
export function parseTarget(text: string, given?: number): RequestedTarget {
  const [, written, rest = isIPv6(text) ? `[${text}]` : text] = IN_URL.exec(text) ?? [];
  const scheme = written?.toLowerCase();
  const [, plain, ipv6 = "", digits, protocol = scheme] = NAME_AND_PORT.exec(rest) ?? [];
  const name = isIPv6(ipv6) ? bracketedIpv6(ipv6).slice(1, -1) : plain;
  const port = digits === undefined ? (given ?? PORTS.get(scheme ?? "")) : Number(digits);
  if (name === undefined || name.length > 253 || port === 0 || (port ?? 1) > 65_535) {
    // Don't echo text that contains "@" in the error: a malformed URL may have a password anywhere.
    const got = text.includes("@") ? "" : `; got ${JSON.stringify(text)}`;
    throw new LabError(
      "expected a name or an address with an optional port, such as db:5432 or " +
        `dns:53/udp, or a URL${got}`,
    );
  }
  if (scheme && port === undefined)
    throw new LabError(`the port of ${scheme}:// is not known; add it to the URL`);
  return {
    name,
    port,
    ...(scheme && { scheme }),
    ...(protocol?.toLowerCase() === "udp" && { protocol: "udp" }),
  };
}

/**
 * Formats the destination given to `explain` for display, such as `web:80`. If the destination is a
 * URL, its password and path are left out.
 */
export function targetInWords({ name, port, protocol, scheme }: RequestedTarget): string {
  const host = isIPv6(name) ? bracketedIpv6(name) : name;
  const address = port === undefined ? host : `${host}:${port}`;
  return scheme ? `${scheme}://${address}` : `${address}${protocol ? "/udp" : ""}`;
}
