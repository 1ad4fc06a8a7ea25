import { once } from "node:events";
import { writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { json, text } from "node:stream/consumers";
import { credentialsFor } from "./dockerLogin.js";
import { engineRequest } from "./engineApi.js";

// Makes an engine ask a registry, with the workstation's `docker login` (see pull.ts). Reads an
// Order from standard input. Only this process has the credentials, so Pulumi never sees them.

/**
 * @typedef {object} Order
 * @property {"digest" | "pull" | "try pull"} verb `try pull` exits with code 0 after an error too.
 * @property {import("./engineApi.js").Shell} shell
 * @property {string} reference
 */

const { verb, shell, reference } = /** @type {Order} */ (await json(process.stdin));
let loginProblem = "";

/** @param {Error} error */
function fail({ message }) {
  writeSync(process.stderr.fd, `${message}${loginProblem}`.replace(/\p{Cc}+/gu, " "));
  process.exit(verb === "try pull" ? 0 : 1);
}

/** A broken credential helper must not keep a public image from being pulled. */
function credentialsOrNone() {
  try {
    return credentialsFor(reference, process.env);
  } catch (error) {
    loginProblem = ` (without a login, because ${/** @type {Error} */ (error).message})`;
    return {};
  }
}

/**
 * @param {string} method
 * @param {string} path
 * @returns {Promise<import("node:http").IncomingMessage>}
 */
async function ask(method, path) {
  // The engine needs the padding that Node's base64url leaves out.
  const base64 = Buffer.from(JSON.stringify(credentialsOrNone())).toString("base64");
  const headers = { "X-Registry-Auth": base64.replaceAll("+", "-").replaceAll("/", "_") };
  const [response] = await once(engineRequest(shell, method, path, headers).end(), "response");
  if (response.statusCode === 200) return response;
  const body = await text(response);
  throw new Error(body.startsWith("{") ? JSON.parse(body).message.trim() : body);
}

async function printDigest() {
  const response = await ask("GET", `/distribution/${encodeURIComponent(reference)}/json`);
  const { Descriptor } = JSON.parse(await text(response));
  writeSync(process.stdout.fd, Descriptor.digest);
}

async function pull() {
  // Without a tag, the engine would pull every tag of the repository.
  const fromImage = /:[^/]+$/.test(reference) ? reference : `${reference}:latest`;
  const response = await ask("POST", `/images/create?${new URLSearchParams({ fromImage })}`);
  response.on("error", fail);
  for await (const line of createInterface({ input: response, crlfDelay: Infinity })) {
    const { errorDetail, error = errorDetail?.message } = JSON.parse(line || "{}");
    if (error) throw new Error(error);
  }
}

process.on("uncaughtException", fail);
process.on("SIGTERM", () => process.exit(1));
process.on("beforeExit", () => fail(new Error("the engine has closed the connection")));
await (verb === "digest" ? printDigest() : pull());
process.exit(0);
