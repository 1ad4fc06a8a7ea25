import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";
import { route } from "../../../routes.ts";

const ENGINE = readScript(
  new URL("../../../../../components/host/docker/engine.sh", import.meta.url),
);

/** Creates a fake host with a default route plus `routes`, and an SSH login from `client`. */
function host(client: string, ...routes: readonly string[]) {
  const { sh, folder } = fakePrograms();
  const config = join(folder, "config.json");
  writeFileSync(
    join(folder, "routes"),
    ["Iface", route("0.0.0.0", "0.0.0.0", "10.0.0.1"), ...routes].join("\n"),
  );
  const variables = `ROUTES=${folder}/routes STATE=${folder} LEDGER=${folder}/none CONFIG=${config} NEWEST=999`;
  const env = { SSH_CONNECTION: `${client} 50000 10.0.0.11 22` };
  return {
    config,
    run: (call: string) => sh(`set -eu\n${ENGINE}\n${variables}\n${call}`, { env }),
  };
}

describe("choosing the default subnets of a Docker engine", () => {
  it("flags the SSH client's address only if one of Docker's next bridges would cover it", () => {
    const endangered = (...of: Parameters<typeof host>) =>
      host(...of)
        .run("print_endangered_address")
        .stdout.trim();
    for (const address of ["172.17.0.2", "172.18.255.254"])
      assert.equal(endangered(address), address);
    for (const address of ["10.1.2.3", "172.16.0.9", "192.168.1.5"])
      assert.equal(endangered(address), "");
    assert.equal(endangered("172.17.5.5", route("172.17.9.0", "255.255.255.0")), "");
    assert.equal(endangered("172.17.5.5", route("128.0.0.0", "128.0.0.0")), "172.17.5.5");
    assert.equal(endangered("192.168.1.5", route("172.16.0.0", "255.240.0.0")), "192.168.1.5");
  });

  it("writes address pools that avoid the SSH client, the peers and the host's routes", () => {
    const { run, config } = host("172.17.5.5", route("172.19.4.0", "255.255.255.0", "10.0.0.1"));
    run("PEERS='172.18.0.7 172.21.0.7'; write_settings");
    const [first, second] = JSON.parse(readFileSync(config, "utf8"))["default-address-pools"];
    assert.deepEqual([first.base, second.base], ["172.20.0.0/16", "172.22.0.0/16"]);
    run("remove_settings");
    assert.equal(existsSync(config), false);
  });

  it("never changes an existing daemon.json, and fails unless that file sets the subnets itself", () => {
    for (const [text, status] of [
      ['{"debug": true}', 1],
      ['{"bip": "10.9.0.1/24"}', 0],
    ] as const) {
      const { run, config } = host("172.17.5.5");
      writeFileSync(config, text);
      assert.deepEqual(
        [run("remove_settings; write_settings").status, readFileSync(config, "utf8")],
        [status, text],
      );
    }
  });

  it("fails if the host routes a peer's address into docker0", () => {
    const bridge = route("172.17.0.0", "255.255.0.0", "0.0.0.0", "docker0");
    const { run } = host("10.1.2.3", bridge, route("172.17.8.0", "255.255.255.0", "10.0.0.1"));
    const status = (peer: string) => run(`PEERS=${peer}; check_peers`).status;
    assert.deepEqual(["172.17.5.5", "172.17.8.5", "172.18.5.5"].map(status), [1, 0, 0]);
  });
});
