import assert from "node:assert/strict";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { type HostSearch, searchHost } from "../../../../lab/operate/orphans/look.ts";
import { fakePrograms } from "../../fakes.ts";

const VETH = "7: veth-a@if2: <UP> mtu 1500 \\    alias dockernet/mine";

/** Searches a host whose engine is empty, and whose other programs are replaced by `programs`. */
function search(programs: Record<string, string>) {
  const { program, sh } = fakePrograms();
  const ip = `case "$*" in *veth) printf '%s\\n' '${VETH}' ;; esac`;
  for (const [name, text] of Object.entries({ ip, id: "echo 0", ...programs })) program(name, text);
  const session = openSession("one", async (_command, _timeoutMs, _signal, input) =>
    input === undefined ? "" : sh(input).stdout,
  );
  return searchHost(session, "one");
}

const interfacesIn = ({ found }: HostSearch) =>
  found.filter(({ kind }) => kind === "interface").map(({ name }) => name);
const reporting = ({ unseen }: HostSearch, kind: string) =>
  unseen.filter((text) => text.includes(`"${kind}"`));

describe("the search of a host for orphans", () => {
  it("lists a marked interface", async () => {
    const result = await search({});
    assert.deepEqual(interfacesIn(result), ["veth-a"]);
    assert.deepEqual(reporting(result, "interface"), []);
  });

  for (const [kind, name] of [
    ["interface", "ip"],
    ["virtual machine", "pgrep"],
    ["etcd member", "sort"],
    ["receipts", "sort"],
  ] as const) {
    it(`reports the kind "${kind}" as not inspected if ${name} fails`, async () => {
      const result = await search({ [name]: "printf 'no memory\\033[2J\\n' >&2; exit 3" });
      const [message = "", ...others] = reporting(result, kind);
      assert.match(message, /no memory\\u001b/);
      assert.deepEqual(others, []);
    });
  }

  it("still lists the other kinds after a failure", async () =>
    assert.deepEqual(interfacesIn(await search({ pgrep: "exit 3" })), ["veth-a"]));
});
