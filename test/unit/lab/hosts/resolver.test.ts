import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcFile, MAX_BYTES } from "../../../../lab/hosts/etc/read.ts";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import { addressesInHosts, readResolvConf, resolverOf } from "../../../../lab/hosts/resolver.ts";
import { here } from "../../../../lab/hosts/sessions.ts";
import { dnsProbe, type ProbeAnswer } from "../../../../lab/network/diagnosis/probes.ts";
import { MAX_DOMAINS, NAMES_AT_ONCE, searchFor } from "../../../../lab/network/diagnosis/search.ts";
import { hostsFileFaults } from "../../../../lab/verify/findings/hostsFile.ts";
import { which } from "../../../../toolchain/run.ts";
import { fakeProgramsHere } from "../../fakes.ts";

describe("a container's hosts file", () => {
  const { folder, program } = fakeProgramsHere();
  const [inside, source] = [join(folder, "inside"), join(folder, "source")];
  const container = (hostsFile = source, mounts = ["/etc/hosts"]) => {
    const details = {
      hostsFile,
      resolverFile: hostsFile,
      mounts,
      links: new Map(),
      extraHosts: [],
    };
    return { id: "c0ffee", name: "web", pid: 0, addresses: {}, details } as never;
  };
  const has = (text: string) => {
    writeFileSync(inside, text);
    program("docker", `cat ${inside}`);
  };

  it("is read to its last line at the limit, and refused above it", async () => {
    has("10.0.0.1 DB # db2".padStart(MAX_BYTES, "\n"));
    const { text } = await etcFile(here(), "hosts", container());
    assert.deepEqual(
      [addressesInHosts(text, "db"), addressesInHosts(text, "db2")],
      [["10.0.0.1"], []],
    );
    program("docker", "yes ''");
    await assert.rejects(etcFile(here(), "hosts", container()), ProbeError);
  });

  it("is neither empty nor the source of its mount if it cannot be read", async () => {
    writeFileSync(source, "10.0.0.1 db\n");
    program("docker", "printf '>0'; exit 1");
    await assert.rejects(resolverOf(here(), container()), ProbeError);
    await assert.rejects(
      hostsFileFaults({ session: here([]) } as never, container(), []),
      ProbeError,
    );
  });

  it("may be written only if it is the engine's copy", async () => {
    has("");
    const copy = join(folder, "containers", "0".repeat(64), "hosts");
    const containers = [
      container(copy, []),
      container(copy),
      container(copy, ["/etc"]),
      container(source, []),
    ];
    const files = await Promise.all(containers.map((each) => etcFile(here(), "hosts", each)));
    assert.deepEqual(
      files.map((file) => file.copy),
      [copy, undefined, undefined, undefined],
    );
  });

  it("has a bounded number of findings, the last of which counts the entries", async () => {
    has("0.0.0.0 blocked\n".repeat(5000));
    const found = await hostsFileFaults({ session: here([]) } as never, container(), []);
    assert.equal(found.length, 11);
    assert.match(found.at(-1)?.what ?? "", /\b5000\b/);
  });
});

describe("a search for a name", () => {
  const numbers = Array.from({ length: 100 }, (_, index) => index + 1);
  const settings = readResolvConf(
    [
      "search replaced",
      ...numbers.map((n) => `nameserver 192.0.2.${n}`),
      `search d${numbers.join(" d")}`,
    ].join("\n"),
  );
  const SILENCE: ProbeAnswer = { ok: false, result: "silence" };
  /** The first server is down. */
  const knowing =
    (known: string) =>
    async (server: string, name: string): Promise<ProbeAnswer> =>
      server === "192.0.2.1"
        ? SILENCE
        : { ok: true, result: "reply", addresses: name === known ? [server] : [] };

  it("stops at the first address", async () => {
    let queries = 0;
    await searchFor("db", settings, (server, name) => {
      queries++;
      return knowing("db.d1")(server, name);
    });
    assert.equal(queries, 3 * NAMES_AT_ONCE);
  });

  it("goes on to the limit with the first server that answers", async () => {
    assert.deepEqual((await searchFor("db", settings, knowing(`db.d${MAX_DOMAINS}`))).addresses, [
      "192.0.2.2",
    ]);
  });

  it("does not call a name unknown that may be past the limit", async () => {
    const ask = knowing(`db.d${MAX_DOMAINS + 1}`);
    await assert.rejects(searchFor("db", settings, ask), ProbeError);
    assert.deepEqual((await searchFor("db.", settings, ask)).addresses, []);
    assert.deepEqual(await searchFor("db", settings, async () => SILENCE), SILENCE);
  });
});

describe("a DNS probe", () => {
  const { program } = fakeProgramsHere();
  const [base64, dd] = [which("base64"), which("dd")];

  it("is one datagram, also if coreutils write in parts as uutils do", async () => {
    const inParts = `{ ${dd} bs=1 count=13 status=none; sleep 0.1; cat; }`;
    program("base64", `${base64} "$@" | ${inParts}`);
    program("dd", `${dd} "$@" | ${inParts}`);
    // A whole query can be read as a reply without addresses.
    const echo = createSocket("udp4", (bytes, { port, address }) =>
      echo.send(bytes, port, address),
    );
    await once(echo.bind(0, "127.0.0.1"), "listening");
    const outcome = (command: readonly string[]) =>
      here().outcome(
        command.map((word) => word.replace("$0/53", () => `$0/${echo.address().port}`)),
      );
    const from = { host: { session: { outcome } }, enter: [] } as never;
    const answer = await dnsProbe("127.0.0.1", "postgresql")
      .send(from, 10)
      .finally(() => echo.close());
    assert.deepEqual(answer.addresses, []);
  });
});
