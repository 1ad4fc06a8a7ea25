import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

// Finds the credentials in DOCKER_AUTH_CONFIG, or those of `docker login` (docker-login(1)).

/**
 * @typedef {{ username?: string, password?: string, identitytoken?: string,
 *   registrytoken?: string, serveraddress?: string }} Credentials
 * @typedef {Credentials & { auth?: string }} Entry
 * @typedef {{ auths?: Record<string, Entry>, credHelpers?: Record<string, string>,
 *   credsStore?: string }} Config
 * @typedef {{ server: string, helper?: string, entry?: Entry }} Login
 */

/** The key under which the docker command stores the login for Docker Hub. */
const HUB = "https://index.docker.io/v1/";
const HELPER_TIMEOUT_MS = 60_000;

/** @param {string} reference */
export function registryOf(reference) {
  const [first = "", ...rest] = reference.split("/");
  const isHost = rest.length > 0 && /[.:A-Z]|^localhost$/.test(first);
  return !isHost || /^(index\.)?docker\.io$/.test(first) ? HUB : first;
}

/** @param {string} server */
const hostOf = (server) => server.replace(/^https?:\/\//, "").split("/")[0];

/**
 * The parser's own message would quote the text, which has passwords.
 * @param {string} text
 * @param {string} origin
 */
function parseQuietly(text, origin) {
  try {
    return JSON.parse(text.trim() || "{}") ?? {};
  } catch {
    throw new Error(`${origin} is not valid JSON`);
  }
}

/**
 * @param {NodeJS.ProcessEnv} env
 * @returns {Config}
 */
function readConfig(env) {
  const path = join(env.DOCKER_CONFIG || join(env.HOME || homedir(), ".docker"), "config.json");
  try {
    return parseQuietly(readFileSync(path, "utf8"), path);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === "ENOENT") return {};
    throw error;
  }
}

/**
 * Returns where the credentials for an image's registry may be. Runs no credential helper, because
 * a helper may prompt the user.
 * @param {string} reference
 * @param {NodeJS.ProcessEnv} env
 * @returns {Login | undefined}
 */
export function findLogin(reference, env) {
  const server = registryOf(reference);
  const ofVariable = readVariable(env);
  const preferred =
    ofVariable instanceof Error ? undefined : loginIn({ auths: ofVariable.auths }, server);
  const login = preferred ?? loginIn(readConfig(env), server);
  // The docker command also falls back on its file if the variable is damaged.
  if (!login && ofVariable instanceof Error) throw ofVariable;
  return login;
}

/**
 * @param {NodeJS.ProcessEnv} env
 * @returns {Config | Error}
 */
function readVariable(env) {
  try {
    return parseQuietly(env.DOCKER_AUTH_CONFIG ?? "", "DOCKER_AUTH_CONFIG");
  } catch (error) {
    return /** @type {Error} */ (error);
  }
}

/**
 * @param {Config} config
 * @param {string} server
 * @returns {Login | undefined}
 */
function loginIn({ auths, credHelpers, credsStore }, server) {
  const helper = credHelpers?.[server] ?? credsStore;
  if (helper) return { server, helper };
  const namesake = Object.entries(auths ?? {}).find(([key]) => hostOf(key) === hostOf(server));
  const entry = auths?.[server] ?? namesake?.[1];
  return entry && { server, entry };
}

/**
 * Returns the credentials for an image's registry, which are empty without a login. Throws if the
 * configuration cannot be read, or if the credential helper fails.
 * @param {string} reference
 * @param {NodeJS.ProcessEnv} env
 * @returns {Credentials}
 */
export function credentialsFor(reference, env) {
  const login = findLogin(reference, env);
  if (!login) return {};
  if (login.helper) return askHelper(login.helper, login.server, env);
  const { auth, ...others } = login.entry ?? {};
  const credentials = { ...others, serveraddress: login.server };
  if (!auth) return credentials;
  const [username, ...parts] = Buffer.from(auth, "base64").toString().split(":");
  return { ...credentials, username, password: parts.join(":") };
}

/**
 * @param {string} helper
 * @param {string} serveraddress
 * @param {NodeJS.ProcessEnv} env
 * @returns {Credentials}
 */
function askHelper(helper, serveraddress, env) {
  const program = `docker-credential-${helper}`;
  const { status, stdout, stderr, error } = spawnSync(program, ["get"], {
    env,
    input: serveraddress,
    encoding: "utf8",
    timeout: HELPER_TIMEOUT_MS,
  });
  if (status !== 0) {
    if (stdout?.startsWith("credentials not found")) return {};
    // A helper reports errors on standard output, where a crash may also leave a password.
    const said = stdout?.includes("Secret") ? stderr : stdout || stderr;
    throw new Error(`${program} has failed: ${said?.trim() || error?.message || status}`);
  }
  const { Username, Secret } = parseQuietly(stdout, `the answer of ${program}`);
  if (Username === "<token>") return { serveraddress, identitytoken: Secret };
  return { serveraddress, username: Username, password: Secret };
}
