import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { quote } from "../components/internal/util/quote.ts";
import { which } from "../toolchain/run.ts";

export interface Host {
  readonly address: string;
  readonly hostKey: string;
  readonly keyFile: string;
}

/**
 * Returns the variables with which the docker command reaches a host. That command takes no options
 * for ssh, so a wrapper adds the keys, and shares a connection as `RemoteEngine` does.
 */
export function dockerOverSsh({ address, hostKey, keyFile }: Host, work: string, user = "root") {
  const folder = mkdtempSync(join(work, "ssh-"));
  writeFileSync(join(folder, "known_hosts"), `${address} ${hostKey}\n`);
  const options = [
    `IdentityFile=${keyFile}`,
    `UserKnownHostsFile=${folder}/known_hosts`,
    "ControlMaster=auto",
    `ControlPath=${folder}/socket`,
    "ControlPersist=10",
  ];
  const command = [which("ssh") ?? assert.fail(), ...options.map((option) => `-o${option}`)];
  const wrapper = `#!/bin/sh\nexec ${command.map(quote).join(" ")} "$@"\n`;
  writeFileSync(join(folder, "ssh"), wrapper, { mode: 0o755 });
  return {
    DOCKER_HOST: `ssh://${user}@${address}`,
    PATH: [folder, process.env.PATH].join(delimiter),
  };
}
