export interface TargetService {
  /**
   * The port that the client connects to.
   * @default - no port; the target is only pinged
   */
  readonly port?: number | undefined;
  /**
   * The transport protocol that the client uses to connect to the port.
   * @default - TCP
   */
  readonly protocol?: "udp" | undefined;
  /** The URL scheme, such as `https`, if the user gave the target as a URL. */
  readonly scheme?: string | undefined;
  /**
   * True if the target must respond to pings. Many servers ignore pings.
   * @default - true only if no port is given
   */
  readonly answersPing?: boolean | undefined;
}
