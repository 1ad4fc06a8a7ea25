import { spawn } from "node:child_process";
import { request } from "node:http";
import { Duplex } from "node:stream";

// Reaches the HTTP API of an engine, for the programs of the steps `NAME-trial` and `NAME-pull`.
// These files are JavaScript, so that Node.js 20 can run them.

/**
 * The shell in which the docker command reaches the engine.
 * @typedef {{ interpreter: readonly string[], environment: Record<string, string> }} Shell
 */

/**
 * Starts a request to the engine. The headers travel through the standard input of the shell, so no
 * process list and no disk has them.
 * @param {Shell} shell
 * @param {string} method
 * @param {string} path
 * @param {Record<string, string>} headers
 */
export function engineRequest({ interpreter, environment }, method, path, headers) {
  const [program = "", ...words] = interpreter;
  const child = spawn(program, [...words, "exec docker system dial-stdio"], {
    env: { ...process.env, ...environment },
    stdio: ["pipe", "pipe", "ignore"],
  });
  process.on("exit", () => child.kill());
  const createConnection = () => Duplex.from({ readable: child.stdout, writable: child.stdin });
  return request({ method, path, headers, createConnection });
}
