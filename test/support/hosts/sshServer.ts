import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { eventually } from "../assertions.ts";
import { buildTestImage } from "../images/build.ts";

/** An SSH server that runs in a container, with valid and invalid keys for testing logins. */
export interface SshServer {
  /** The details for a successful SSH login, including the server's pinned host key. */
  readonly connection: {
    readonly host: string;
    readonly port: number;
    readonly privateKey: string;
    readonly hostKey: string;
  };
  readonly rsaHostKey: string;
  /** A host key that does not belong to the server, for testing a host key mismatch. */
  readonly otherKey: string;
  /** A private key that the server rejects. */
  readonly strangerKey: string;
  /** The user's private key, encrypted with a passphrase. */
  readonly lockedKey: string;
  readonly agentSocket: string;
  exec(...command: string[]): Promise<string>;
  log(): Promise<string>;
}

/** Starts a container that runs an OpenSSH server with newly generated keys. */
export async function startSshServer(
  container: string,
  work: string,
  password: string,
): Promise<SshServer> {
  const image = await buildTestImage("sshd");

  const agent = join(work, "agent");
  mkdirSync(agent, { mode: 0o700 });
  const options = [
    "--name",
    container,
    "--publish",
    "127.0.0.1::22",
    "--volume",
    `${agent}:/agent`,
  ];
  const variables = ["--env", "ROOT_PASSWORD", "--env", `AGENT_UID=${process.getuid?.() ?? 0}`];
  await run("docker", ["run", "--detach", "--rm", ...options, ...variables, image], {
    env: { ROOT_PASSWORD: password },
  });
  const exec = (...command: string[]) => run("docker", ["exec", container, ...command]);
  const read = async (file: string) => `${await exec("cat", file)}\n`;
  const log = () => run("sh", ["-c", `docker logs ${container} 2>&1`]);
  await eventually(async () => assert.match(await log(), /Server listening/));

  const port = Number((await run("docker", ["port", container, "22/tcp"])).split(":").at(-1));
  const privateKey = await read("/keys/user");
  const hostKey = await read("/etc/ssh/ssh_host_ed25519_key.pub");
  return {
    connection: { host: "127.0.0.1", port, privateKey, hostKey },
    rsaHostKey: await read("/etc/ssh/ssh_host_rsa_key.pub"),
    otherKey: await read("/keys/other-host.pub"),
    strangerKey: await read("/keys/stranger"),
    lockedKey: await read("/keys/locked"),
    agentSocket: join(agent, "socket"),
    exec,
    log,
  };
}
