import assert from "node:assert/strict";
import { SIGNATURE } from "../../../../components/internal/state/secrets.ts";
import { withLoginsOf } from "../../../../lab/operate/state/recordedLogins.ts";

const HOST = {
  name: "h1",
  address: "10.0.0.11",
  hostKey: "ssh-ed25519 NEW",
  privateKey: "new",
  number: 0,
  sudo: true,
  slowness: 1,
  gone: false,
  ssh: { address: "127.0.0.1", user: "ann", port: 2200, keyFile: "/keys/new" },
};
const secret = (value: unknown) => ({
  [SIGNATURE]: "1b47061264138c4ac30d75fd1eb44270",
  plaintext: JSON.stringify(value),
});
const resource = (type: string, name: string, values: Record<string, unknown>) => ({
  urn: `urn:pulumi:vms::dockernet::${type}::${name}`,
  type,
  inputs: values,
  outputs: values,
});
const script = (name: string, host: string) =>
  resource("command:remote:Command", name, {
    create: "sh up",
    delete: "sh down",
    connection: secret({
      host,
      user: "root",
      port: 2222,
      hostKey: "ssh-ed25519 OLD",
      privateKey: secret("old"),
    }),
  });
const engine = (name: string, host: string) =>
  resource("pulumi:providers:docker", name, { host: `ssh://root@${host}:2222`, sshOpts: "[]" });

describe("the SSH logins recorded in the Pulumi state", () => {
  it("are updated from the settings for a Docker provider", () => {
    const { inputs = {}, outputs } =
      withLoginsOf([HOST], [engine("h1", "127.0.0.1")], "refresh")[0] ?? {};
    assert.equal(inputs.host, "ssh://ann@127.0.0.1:2200");
    assert.match(String(inputs.sshOpts), /\/keys\/new/);
    assert.deepEqual(outputs, inputs);
  });

  it("are updated for a remote script only before a destroy, and stay secret", () => {
    const recorded = [script("etcd-h1@h1", "127.0.0.1")];
    assert.deepEqual(withLoginsOf([HOST], recorded, "refresh"), recorded);
    const changed = withLoginsOf([HOST], recorded, "destroy");
    assert.deepEqual(changed[0]?.outputs, {
      create: "sh up",
      delete: "sudo -n sh down",
      connection: secret({
        host: "127.0.0.1",
        user: "ann",
        port: 2200,
        hostKey: HOST.hostKey,
        privateKey: "new",
      }),
    });
    assert.deepEqual(withLoginsOf([HOST], changed, "destroy"), changed);
  });

  it("stay unchanged for another host name or address, which may be another machine", () => {
    const others = [
      engine("h2", "127.0.0.1"),
      script("etcd-h2@h2", "127.0.0.1"),
      engine("h1", "127.0.0.2"),
      script("etcd-h1@h1", "127.0.0.2"),
    ];
    assert.deepEqual(withLoginsOf([HOST], others, "destroy"), others);
  });
});
