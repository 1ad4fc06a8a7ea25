# A fallback for timeout(1) on the workstation. macOS has no timeout. BusyBox's timeout, which lacks
# --foreground, does not kill a command's child processes, so a timed-out script would not be
# undone.
#
# The fallback for timeout(1) is written for Node.js, because sh cannot start a process group
# without a terminal. The fallback ignores SIGINT to match the real timeout, which leaves the
# command provider's process group and so never receives the SIGINT that Pulumi sends to that group.
if ! timeout --foreground 60 true 2>/dev/null; then
  # timeout [--foreground] [-k DURATION] [-s SIGNAL] DURATION COMMAND...
  timeout() {
    node --input-type=commonjs -e '
      const { signals } = require("node:os").constants;
      const args = process.argv.slice(1);
      const fail = (message, code) => {
        console.error("timeout: " + message);
        process.exit(code);
      };
      const milliseconds = (text) => {
        const [, number, unit] = /^(\d*\.?\d+)([smhd]?)$/.exec(text) ?? fail("expected a duration, got " + text, 125);
        return Math.min(number * 1000 * ({ m: 60, h: 3600, d: 86400 }[unit] ?? 1), 2 ** 31 - 1);
      };
      const options = { "-k": "0", "-s": "TERM", "--foreground": false };
      while (args[0] in options) {
        const name = args.shift();
        options[name] = name === "--foreground" || args.shift();
      }
      const [limit, grace] = [args.shift(), options["-k"]].map(milliseconds);
      const first = Number(options["-s"]) || options["-s"].toUpperCase().replace(/^(SIG)?/, "SIG");
      const detached = !options["--foreground"];
      const end = (signal) => {
        process.kill(detached ? -child.pid : child.pid, signal);
        if (grace > 0) setTimeout(end, grace, "SIGKILL");
      };
      let isLate = false;
      const expire = () => {
        isLate = true;
        end(first);
      };
      process.on("SIGINT", () => {}).on("SIGTERM", end).on("SIGHUP", end);
      const child = require("node:child_process").spawn(args[0], args.slice(1), { stdio: "inherit", detached });
      if (limit > 0) setTimeout(expire, limit);
      child.on("error", (error) => fail(error.message, 127));
      child.on("exit", (code, signal) => process.exit(isLate && signal !== "SIGKILL" ? 124 : (code ?? 128 + signals[signal])));
    ' -- "$@"
  }
fi
