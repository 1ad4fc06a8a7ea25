import { connect } from "node:net";

/**
 * The result of connecting to an SSH port: the server's banner line, or the reason why no banner
 * arrived. `silent` means that connecting timed out, and `mute` means that the server accepted the
 * connection but sent no line.
 */
export type SshBanner =
  | { readonly kind: "banner"; readonly line: string }
  | { readonly kind: "refused" | "silent" | "mute" | "closed" | "unreachable" };

/**
 * Connects to a port and reads the first line that the server sends. Connecting and waiting for the
 * line may each take up to `patienceSec` seconds.
 */
export const readSshBanner = (
  host: string,
  port: number,
  patienceSec: number,
): Promise<SshBanner> =>
  new Promise((resolve) => {
    const socket = connect({ host, port });
    let connected = false;
    let text = "";
    const answer = (banner: SshBanner) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(banner);
    };
    const wait = () =>
      setTimeout(() => answer({ kind: connected ? "mute" : "silent" }), patienceSec * 1_000);
    let timer = wait();
    socket.once("connect", () => {
      connected = true;
      clearTimeout(timer);
      timer = wait();
    });
    socket.on("data", (data) => {
      text += data.toString("latin1");
      if (text.includes("\n")) answer({ kind: "banner", line: text.split("\n")[0]?.trim() ?? "" });
    });
    socket.once("close", () => answer({ kind: "closed" }));
    socket.once("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") answer({ kind: "refused" });
      else if (connected) answer({ kind: "closed" });
      else if (code === "ETIMEDOUT") answer({ kind: "silent" });
      else answer({ kind: "unreachable" });
    });
  });
