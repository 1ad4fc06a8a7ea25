import assert from "node:assert/strict";
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import {
  certificatesIn,
  credentialsProblem,
  leavesIn,
  readCertificates,
  serialsNotValidYet,
} from "../../../../components/etcd/certificates/certificateText.ts";
import { BACKDATED_SEC, nowSec } from "../../../../components/etcd/certificates/clocks.ts";
import { clocksProblem } from "../../../../components/etcd/certificates/discarded.ts";
import { issuedDays } from "../../../../components/etcd/certificates/expiry.ts";
import { membersWithout } from "../../../../components/etcd/certificates/rotation.ts";
import { withVerbs } from "../../../../components/host/script/verbs.ts";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { unframed } from "../../../../components/internal/shell/frame.ts";
import { assignments, readScript } from "../../../../components/internal/shell/scriptText.ts";
import {
  certificatesOf,
  type HostCertificate,
  judgeCertificates,
} from "../../../../lab/hosts/etcd/certificates.ts";
import { shiftedDate } from "../../../support/hosts/wrongClock.ts";
import { fakePrograms } from "../../fakes.ts";

const SCRIPT = new URL("../../../../components/etcd/certificates/certificates.sh", import.meta.url);
const DAY_MS = 86_400_000;
const BOTH = "node1 10.0.0.1\nnode2 10.0.0.2";

/** Runs `up` of certificates.sh. `last` is the script's output from the previous update. */
function issue(
  variables: Readonly<Record<string, string>> = {},
  last = "",
): SpawnSyncReturns<string> {
  const all = {
    MEMBERS: BOTH,
    ROTATION: "",
    DAYS: "365",
    TOKEN: "etcd-cluster-0123456789ab",
    ...variables,
  };
  return spawnSync("sh", ["-s", "--", "up"], {
    input: `${assignments(all)}\n${withVerbs(readScript(SCRIPT))}`,
    env: { ...process.env, PULUMI_COMMAND_STDOUT: last },
    encoding: "utf8",
  });
}
const printed = (...args: Parameters<typeof issue>) => unframed(issue(...args).stdout) ?? "";
const subjects = (ca: string) => certificatesIn(ca)?.map(({ subject }) => subject);

describe("the certificates of an etcd cluster", () => {
  const first = printed();
  const made = readCertificates(first);
  const certificate = (name: string) => new X509Certificate(made.members[name]?.certificate ?? "");

  it("match their keys, share one CA, and list the member's addresses in a member certificate", () => {
    for (const { certificate: own, key } of [made.client, ...Object.values(made.members)]) {
      assert.equal(
        credentialsProblem({ caCertificate: made.ca, certificate: own, key }),
        undefined,
      );
    }
    const one = certificate("node1");
    assert.equal(one.subjectAltName, "IP Address:10.0.0.1, IP Address:127.0.0.1");
    assert.match(one.subject, /^CN=etcd-member$/m);
    assert.ok(one.validFromDate.getTime() < Date.now() - 3_000_000 && !one.ca);
    assert.equal(Math.round((one.validToDate.getTime() - Date.now()) / DAY_MS), 365);
    const client = new X509Certificate(made.client.certificate);
    assert.deepEqual([client.keyUsage, client.subjectAltName], [["1.3.6.1.5.5.7.3.2"], undefined]);
  });

  it("are kept across updates, and only a member whose address changed gets a new certificate", () => {
    assert.equal(printed({}, first), first);
    const moved = printed({ MEMBERS: "node1 10.0.0.1\nnode2 10.0.0.9" }, first).split("\n");
    const changed = first.split("\n").filter((line) => !moved.includes(line));
    assert.deepEqual(
      changed.map((line) => line.split(" ").slice(0, 3).join(" ")),
      ["member node2 10.0.0.2"],
    );
  });

  it("name each client, stay when another client comes or goes, and are renewed with the others", () => {
    const CLIENTS = "shop shop-2";
    const one = printed({ CLIENTS: "shop-2" }, first);
    const two = printed({ CLIENTS }, one);
    assert.equal(printed({ CLIENTS: "shop-2" }, two), one);
    assert.equal(printed({}, two), first);
    const shop = readCertificates(two).named.get("shop") ?? assert.fail();
    assert.equal(credentialsProblem({ caCertificate: made.ca, ...shop }), undefined);
    const { subject, keyUsage, serialNumber } = new X509Certificate(shop.certificate);
    assert.match(subject, /^CN=shop$/m);
    assert.deepEqual(keyUsage, ["1.3.6.1.5.5.7.3.2"]);
    assert.ok(serialsNotValidYet(two, nowSec() - 2 * BACKDATED_SEC, []).includes(serialNumber));
    for (const [variable, value] of [
      ["ROTATION", "2"],
      ["DISCARDED", serialNumber],
    ] as const) {
      const { named } = readCertificates(printed({ CLIENTS, [variable]: value }, two));
      assert.notEqual((named.get("shop") ?? assert.fail()).key, shop.key, variable);
    }
  });

  it("are renewed when the rotation changes, and stay trusted until the following rotation", () => {
    const rotated = readCertificates(printed({ ROTATION: "2027" }, first));
    const trusts = (ca: string, own: string) =>
      certificatesIn(ca)?.some((each) => new X509Certificate(own).verify(each.publicKey));
    assert.ok(
      trusts(made.ca, rotated.client.certificate) && trusts(rotated.ca, made.client.certificate),
    );
    assert.notEqual(rotated.client.certificate, made.client.certificate);
    assert.equal(new Set([...(subjects(made.ca) ?? []), ...(subjects(rotated.ca) ?? [])]).size, 3);
    const again = printed({ ROTATION: "2028" }, printed({ ROTATION: "2027" }, first));
    assert.equal(trusts(readCertificates(again).ca, made.client.certificate), false);
  });

  it("keep their CA if a rotation is taken back before it has reached every member", () => {
    const interrupted = printed({ ROTATION: "2027" }, first);
    const { ca } = readCertificates(interrupted);
    const member = (memberName: string, ca: string) => ({ memberName, ca });
    const runs = [member("node1", ca), member("node2", made.ca), member("without-tls", "")];
    assert.deepEqual(membersWithout(ca, runs), ["node2"]);
    assert.equal(readCertificates(printed({ KEEPS_CA: "yes" }, interrupted)).ca, ca);
  });

  it("stay under another default lifetime, and get that lifetime from the same CA once discarded", () => {
    assert.deepEqual(readCertificates(printed({ DAYS: "3650" }, first)), made);
    const serials = leavesIn(first).map(({ serialNumber }) => serialNumber);
    const renewed = printed({ DAYS: "3650", DISCARDED: serials.join(" ") }, first);
    assert.equal(readCertificates(renewed).ca, made.ca);
    assert.deepEqual(leavesIn(renewed).map(issuedDays), [3650, 3650, 3650]);
  });

  describe("with an openssl that writes explicit curve parameters", () => {
    const { program, PATH } = fakePrograms();
    const real = spawnSync("sh", ["-c", "command -v openssl"], { encoding: "utf8" }).stdout.trim();
    const madeWith = (verb: string, option: string, variables = {}, last = "") => {
      program("openssl", `[ "$1" != ${verb} ] || set -- "$@" ${option}; exec ${real} "$@"`);
      return printed({ ...variables, PATH }, last);
    };
    /** The DER-encoded object identifier of the P-256 curve (RFC 5480). */
    const P256 = Buffer.from("06082a8648ce3d030107", "hex");
    const named = (text: string) => [
      ...new Set(
        text
          .match(/\S{200,}/g)
          ?.map((pem) => Buffer.from(atob(pem).replaceAll(/-.*-/g, ""), "base64").includes(P256)),
      ),
    ];

    it("still use a named curve, which etcd requires", () => {
      assert.deepEqual(named(madeWith("genpkey", "-pkeyopt ec_param_enc:explicit")), [true]);
    });

    it("are replaced if they have explicit parameters, while those with a named curve are kept", () => {
      const rejected = madeWith("ecparam", "-param_enc explicit");
      assert.deepEqual([named(rejected), named(printed({}, rejected))], [[false], [true]]);
      const three = { MEMBERS: `${BOTH}\nnode3 10.0.0.3` };
      const mended = printed(three, madeWith("ecparam", "-param_enc explicit", three, first));
      assert.deepEqual(
        [named(mended), mended.startsWith(`${first}\nmember node3 `)],
        [[true], true],
      );
    });
  });

  describe("with a wrong clock", () => {
    const TWO_HOURS = 7_200;
    const { program, PATH } = fakePrograms();
    const issuedAhead = (variables = {}, last = "") => {
      program("date", shiftedDate(TWO_HOURS));
      return printed({ ...variables, PATH }, last);
    };
    const early = (text: string) => serialsNotValidYet(text, nowSec(), [0, 0]);
    const replaced = (last: string, variables = {}) =>
      printed({ ...variables, DISCARDED: early(last).join(" ") }, last);

    it("are backdated far enough for a host whose clock is behind by the allowed maximum", () => {
      const { client } = readCertificates(printed());
      assert.ok(
        Number(new X509Certificate(client.certificate).validFromDate) / 1_000 <=
          nowSec() - BACKDATED_SEC,
      );
    });

    it("are not issued if a host's clock is over an hour behind, or ahead by the validity period", () => {
      const isRefused = (offsetSec: number | undefined) =>
        clocksProblem([{ hostName: "a", offsetSec }], 1) !== undefined;
      assert.deepEqual([-3_601, 86_400].map(isRefused), [true, true]);
      assert.deepEqual([-3_600, 0, 86_399, undefined].filter(isRefused), []);
    });

    it("are all replaced if the CA is not valid yet, and only once", () => {
      const future = issuedAhead();
      assert.equal(early(future).length, 5);
      const healed = replaced(future);
      assert.deepEqual(early(healed), []);
      const { ca, client } = readCertificates(healed);
      assert.equal(credentialsProblem({ caCertificate: ca, ...client }), undefined);
      assert.equal(printed({ DISCARDED: early(future).join(" ") }, healed), healed);
    });

    it("are replaced after a rotation to a CA that is not valid yet", () => {
      const rotation = { ROTATION: "2027" };
      const healed = replaced(printed(rotation, issuedAhead()), rotation);
      assert.deepEqual(early(healed), []);
      const { ca, client } = readCertificates(healed);
      assert.equal(credentialsProblem({ caCertificate: ca, ...client }), undefined);
    });

    it("keep trusting the earlier CAs when a rotation dated in the future is repaired", () => {
      const rotation = { ROTATION: "2027" };
      const healed = replaced(issuedAhead(rotation, first), rotation);
      assert.deepEqual(early(healed), []);
      const trusted = subjects(readCertificates(healed).ca);
      assert.deepEqual(
        subjects(made.ca)?.filter((subject) => !trusted?.includes(subject)),
        [],
      );
    });

    it("are kept if they are valid by at least one host's clock, or if a host's clock is unknown", () => {
      const behind = nowSec() - TWO_HOURS;
      assert.equal(serialsNotValidYet(first, behind, [0, 0]).length, 5);
      assert.deepEqual(serialsNotValidYet(first, behind, [0, TWO_HOURS]), []);
      assert.deepEqual(serialsNotValidYet(first, behind, [0, undefined]), []);
    });

    it("are reported as a problem if the certificate is valid but its CA is not valid yet", () => {
      const { ca, client } = readCertificates(printed({ ROTATION: "2027" }, issuedAhead()));
      const [finding] = judgeCertificates([
        { whose: "engine", certificate: client.certificate, ca },
      ]);
      assert.equal(finding?.level, "problem");
      assert.match(finding?.fix ?? "", /timedatectl/);
    });

    it("are checked against the host's clock, not the workstation's", () => {
      const levelAt = (hostSec: number) => {
        const line = `certificate engine ${btoa(made.client.certificate)} ${btoa(made.ca)} ${Math.floor(hostSec)}`;
        return judgeCertificates(certificatesOf(readFacts(line)))[0]?.level;
      };
      assert.deepEqual([nowSec(), nowSec() - TWO_HOURS].map(levelAt), ["ok", "problem"]);
    });
  });

  it("are issued even if the cluster token is 100 characters long", () => {
    assert.match(printed({ TOKEN: "t".repeat(100), MEMBERS: "node1 10.0.0.1" }), /^member node1 /m);
  });

  describe("when diagnosed on a host", () => {
    const now = new Date();
    const own = (whose: "etcd" | "engine" = "etcd", ca = made.ca): HostCertificate => ({
      whose,
      certificate: made.members.node1?.certificate ?? "",
      ca,
    });
    const later = (days: number) => new Date(now.getTime() + days * DAY_MS);

    const levels = (each: HostCertificate, days = 0, address = "10.0.0.1") =>
      judgeCertificates([each], address, later(days))
        .map(({ level }) => level)
        .join();

    it("give a problem outside their validity period, and a warning in the last 30 days", () => {
      assert.deepEqual(
        [-1, 300, 340, 366].map((days) => levels(own(), days)),
        ["problem", "ok", "warning", "problem"],
      );
    });

    it("are read from the host's facts, and the finding gives the days until expiry", () => {
      const facts = readFacts(`certificate etcd ${btoa(own().certificate)} ${btoa(made.ca)}`);
      assert.match(
        judgeCertificates(certificatesOf(facts), undefined, later(340))[0]?.what ?? "",
        /\b24 days/,
      );
    });

    it("give a problem for a wrong CA, a wrong etcd address or damage, and no finding if absent", () => {
      assert.equal(levels(own("engine"), 0, "10.0.0.7"), "ok");
      assert.equal(levels(own("engine", readCertificates(printed({})).ca)), "problem");
      assert.equal(levels(own(), 0, "10.0.0.7"), "problem");
      assert.equal(levels({ ...own(), certificate: "" }), "problem");
      assert.deepEqual(judgeCertificates([]), []);
    });
  });
});
