import type { Flow } from "../trace/path.ts";

/** What a client wants of its target. */
export interface TargetService {
  /** @default - it only pings */
  readonly port?: number | undefined;
  /** @default - TCP */
  readonly protocol?: "udp" | undefined;
  /** That of a URL. */
  readonly scheme?: string | undefined;
  /**
   * Whether it must answer pings, which many servers do not.
   * @default - only without a port
   */
  readonly answersPing?: boolean | undefined;
}

export const flowOf = (destination: string, { port, protocol }: TargetService): Flow => ({
  protocol: port === undefined ? "icmp" : (protocol ?? "tcp"),
  destination,
  port,
});
