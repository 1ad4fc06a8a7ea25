import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeSync } from "node:fs";
import { createServer } from "node:http2";
import { createInterface } from "node:readline";
import { json, text } from "node:stream/consumers";
import { stripVTControlCharacters } from "node:util";
import { PbfReader } from "pbf";
import { sendContext } from "./contextArchive.js";
import { engineRequest } from "./engineApi.js";

// The program of the step `NAME-trial` (trialBuild.ts). Reads a Trial from standard input, runs the
// build, and prints the last lines if the build fails.

/**
 * @typedef {import("./engineApi.js").Shell} Shell
 * @typedef {object} Trial
 * @property {Shell} shell
 * @property {boolean} usesApi True to send the context as an archive, false for `docker build`.
 * @property {string} context
 * @property {string} dockerfile
 * @property {string} [target]
 * @property {Record<string, string>} [buildArgs]
 */

const SHOWN_LINES = 20;
const KEPT_BYTES = 32_000;

/**
 * Opens a BuildKit session, without which the engine pulls no base image, and returns its id. The
 * engine calls gRPC services through the session. Like the provider's session for a remote engine,
 * this session answers only the health check, so pulls are anonymous.
 * @param {Shell} shell
 */
async function openSession(shell) {
  const id = randomUUID();
  const headers = { Connection: "Upgrade", Upgrade: "h2c", "X-Docker-Expose-Session-Uuid": id };
  const upgrade = engineRequest(shell, "POST", "/session", headers);
  upgrade.on("response", () => upgrade.emit("error", new Error("the engine has no BuildKit")));
  const [, socket, head] = await once(upgrade.end(), "upgrade");
  const OK = "0";
  const UNIMPLEMENTED = "12";
  const EMPTY_MESSAGE = Buffer.alloc(5);
  const server = createServer((call, response) => {
    const isHealthCheck = call.url === "/grpc.health.v1.Health/Check";
    response.setHeader("content-type", "application/grpc");
    response.addTrailers({ "grpc-status": isHealthCheck ? OK : UNIMPLEMENTED });
    call.resume();
    response.end(isHealthCheck ? EMPTY_MESSAGE : "");
  });
  socket.unshift(head);
  server.emit("connection", socket);
  return id;
}

/**
 * Starts the build, and returns the engine's response.
 * @param {Trial} trial
 * @returns {Promise<import("node:http").IncomingMessage>}
 */
async function startBuild({ shell, context, dockerfile, target = "", buildArgs = {} }) {
  const query = new URLSearchParams({
    version: "2",
    session: await openSession(shell),
    dockerfile,
    target,
    buildargs: JSON.stringify(buildArgs),
  });
  const build = engineRequest(shell, "POST", `/build?${query}`, {
    "Content-Type": "application/x-tar",
  });
  sendContext(context, build).catch(giveUp);
  const [response] = await once(build, "response");
  if (response.statusCode !== 200) throw new Error(await text(response));
  return response;
}

/**
 * Returns the values of a string or message field in a protobuf message.
 * @param {Buffer} message
 * @param {number} field
 */
function valuesOf(message, field) {
  const reader = new PbfReader(message);
  /** @type {Buffer[]} */
  const values = [];
  reader.readFields((number) => {
    if (number === field) values.push(Buffer.from(reader.readBytes()));
  }, values);
  return values;
}

// Field numbers of BuildKit's control.proto, in which a vertex is an instruction.
const STATUS = { vertexes: 1, logs: 3 };
const VERTEX = { digest: 1, name: 3, error: 7 };
const LOG = { vertex: 1, text: 4 };

/**
 * Follows a build to its end, and returns the instruction that has failed, with its last lines.
 * Throws the engine's error if there are no such lines.
 * @param {import("node:http").IncomingMessage} response
 */
async function failureIn(response) {
  /** @type {Map<string, Buffer>} */
  const outputs = new Map();
  /** @type {Buffer | undefined} */
  let failed;
  let engineError = "";
  for await (const line of createInterface({ input: response })) {
    if (line.startsWith('{"errorDetail"')) engineError = JSON.parse(line).errorDetail.message;
    if (!line.includes('"moby.buildkit.trace"')) continue;
    const status = Buffer.from(JSON.parse(line).aux ?? "", "base64");
    for (const log of valuesOf(status, STATUS.logs)) {
      const vertex = String(valuesOf(log, LOG.vertex));
      const output = Buffer.concat([
        outputs.get(vertex) ?? Buffer.of(),
        ...valuesOf(log, LOG.text),
      ]);
      outputs.set(vertex, output.subarray(-KEPT_BYTES));
    }
    for (const vertex of valuesOf(status, STATUS.vertexes)) {
      const error = String(valuesOf(vertex, VERTEX.error));
      if (error !== "" && !error.endsWith("context canceled")) failed ??= vertex;
    }
  }
  const output = failed && outputs.get(String(valuesOf(failed, VERTEX.digest)));
  if (failed && output) return `${valuesOf(failed, VERTEX.name)}\n${lastLines(output)}`;
  if (engineError) throw new Error(engineError);
  return "";
}

/**
 * Runs the build with the workstation's docker command, and returns its last lines if it fails.
 * @param {Trial} trial
 */
async function failureOfCommand({ shell, context, dockerfile, target = "", buildArgs = {} }) {
  const options = Object.entries(buildArgs).map(([name, value]) => `--build-arg=${name}=${value}`);
  options.push("--progress=plain", `--file=${dockerfile}`, `--target=${target}`);
  const build = spawn("docker", ["build", ...options, "--", context], {
    env: {
      ...process.env,
      ...shell.environment,
      DOCKER_BUILDKIT: "1",
      BUILDX_NO_DEFAULT_ATTESTATIONS: "1",
    },
    stdio: ["ignore", "ignore", "pipe"],
  });
  let output = Buffer.of();
  build.stderr.on("data", (part) => {
    output = Buffer.concat([output, part]).subarray(-KEPT_BYTES);
  });
  const [code] = await once(build, "close");
  // The command ends with a summary, of which the provider's error repeats the essentials.
  return code === 0 ? "" : lastLines(String(output).split(/^------$/m)[0] || output);
}

/** @param {Buffer | string} output */
const lastLines = (output) =>
  stripVTControlCharacters(String(output))
    .replaceAll("\0", "")
    .trimEnd()
    .split("\n")
    .slice(-SHOWN_LINES)
    .join("\n");

/**
 * The provider's build follows, and reports every error that matters to the image. So a trial that
 * cannot run is only reported, and does not fail the update.
 * @param {Error} error
 */
function giveUp({ message }) {
  writeSync(process.stderr.fd, message);
  process.exit(0);
}

process.on("uncaughtException", giveUp);
process.on("beforeExit", () => giveUp(new Error("the engine has closed the connection")));
const order = /** @type {Trial} */ (await json(process.stdin));
const trial = { ...order, buildArgs: JSON.parse(process.env.DOCKERNET_BUILD_ARGS ?? "{}") };
const failure = trial.usesApi ? failureIn(await startBuild(trial)) : failureOfCommand(trial);
writeSync(process.stdout.fd, await failure);
process.exit(0);
