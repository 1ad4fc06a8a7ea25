import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcFile, MAX_BYTES } from "../../../../lab/hosts/etc/read.ts";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import { addressesInHosts, readResolvConf, resolverOf } from "../../../../lab/hosts/resolver.ts";
import { localHostSession } from "../../../../lab/hosts/sessions.ts";
import { dnsProbe, type ProbeAnswer } from "../../../../lab/network/diagnosis/probes.ts";
import {
  MAX_DOMAINS,
  NAMES_AT_ONCE,
  resolveWithSearchDomains,
} from "../../../../lab/network/diagnosis/search.ts";
import { hostsFileFaults } from "../../../../lab/verify/findings/hostsFile.ts";
import { which } from "../../../../toolchain/run.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

describe("a container's hosts file", () => {
  const { folder, program } = fakeProgramsOnPath();
  const inside = join(folder, "inside");
  const source = join(folder, "source");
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

  it("is read completely at the size limit, and refused above the limit", async () => {
    has("10.0.0.1 DB # db2".padStart(MAX_BYTES, "\n"));
    const { text } = await etcFile(localHostSession(), "hosts", container());
    assert.deepEqual(
      [addressesInHosts(text, "db"), addressesInHosts(text, "db2")],
      [["10.0.0.1"], []],
    );
    program("docker", "yes ''");
    await assert.rejects(etcFile(localHostSession(), "hosts", container()), ProbeError);
  });

  it("causes a ProbeError if unreadable, with no fallback to the mount's source", async () => {
    writeFileSync(source, "10.0.0.1 db\n");
    program("docker", "printf '>0'; exit 1");
    await assert.rejects(resolverOf(localHostSession(), container()), ProbeError);
    await assert.rejects(
      hostsFileFaults({ session: localHostSession([]) } as never, container(), []),
      ProbeError,
    );
  });

  it("is writable only if it is the engine's copy and no mount covers it", async () => {
    has("");
    const copy = join(folder, "containers", "0".repeat(64), "hosts");
    const containers = [
      container(copy, []),
      container(copy),
      container(copy, ["/etc"]),
      container(source, []),
    ];
    const files = await Promise.all(
      containers.map((each) => etcFile(localHostSession(), "hosts", each)),
    );
    assert.deepEqual(
      files.map((file) => file.copy),
      [copy, undefined, undefined, undefined],
    );
  });

  it("yields only 11 findings for 5000 bad entries, and the last gives the total", async () => {
    has("0.0.0.0 blocked\n".repeat(5000));
    const found = await hostsFileFaults(
      { session: localHostSession([]) } as never,
      container(),
      [],
    );
    assert.equal(found.length, 11);
    assert.match(found.at(-1)?.what ?? "", /\b5000\b/);
  });
});

describe("a DNS lookup through the search domains of resolv.conf", () => {
  const numbers = Array.from({ length: 100 }, (_, index) => index + 1);
  const settings = readResolvConf(
    [
      "search replaced",
      ...numbers.map((n) => `nameserver 192.0.2.${n}`),
      `search d${numbers.join(" d")}`,
    ].join("\n"),
  );
  const SILENCE: ProbeAnswer = { ok: false, result: "silence" };
  /** Returns a fake DNS query that resolves only `known`. The first name server never responds. */
  const knowing =
    (known: string) =>
    async (server: string, name: string): Promise<ProbeAnswer> =>
      server === "192.0.2.1"
        ? SILENCE
        : { ok: true, result: "reply", addresses: name === known ? [server] : [] };

  it("sends no more queries after a batch of names returns an address", async () => {
    let queries = 0;
    await resolveWithSearchDomains("db", settings, (server, name) => {
      queries++;
      return knowing("db.d1")(server, name);
    });
    assert.equal(queries, 3 * NAMES_AT_ONCE);
  });

  it("tries up to MAX_DOMAINS search domains on the first server that responds", async () => {
    assert.deepEqual(
      (await resolveWithSearchDomains("db", settings, knowing(`db.d${MAX_DOMAINS}`))).addresses,
      ["192.0.2.2"],
    );
  });

  it("throws instead of reporting an unknown name if search domains were left out", async () => {
    const ask = knowing(`db.d${MAX_DOMAINS + 1}`);
    await assert.rejects(resolveWithSearchDomains("db", settings, ask), ProbeError);
    assert.deepEqual((await resolveWithSearchDomains("db.", settings, ask)).addresses, []);
    assert.deepEqual(await resolveWithSearchDomains("db", settings, async () => SILENCE), SILENCE);
  });
});

describe("a DNS probe", () => {
  const { program } = fakeProgramsOnPath();
  const base64 = which("base64");
  const dd = which("dd");

  it("sends one datagram even if base64 and dd write in chunks, as uutils does", async () => {
    const inParts = `{ ${dd} bs=1 count=13 status=none; sleep 0.1; cat; }`;
    program("base64", `${base64} "$@" | ${inParts}`);
    program("dd", `${dd} "$@" | ${inParts}`);
    // The server echoes each datagram. A complete DNS query parses as a reply without addresses.
    const echo = createSocket("udp4", (bytes, { port, address }) =>
      echo.send(bytes, port, address),
    );
    await once(echo.bind(0, "127.0.0.1"), "listening");
    const outcome = (command: readonly string[]) =>
      localHostSession().outcome(
        command.map((word) => word.replace("$0/53", () => `$0/${echo.address().port}`)),
      );
    const from = { host: { session: { outcome } }, enter: [] } as never;
    const answer = await dnsProbe("127.0.0.1", "postgresql")
      .send(from, 10)
      .finally(() => echo.close());
    assert.deepEqual(answer.addresses, []);
  });
});
