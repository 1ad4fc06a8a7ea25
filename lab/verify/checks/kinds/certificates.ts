import { hostCertificates, judgeCertificates } from "../../../hosts/etcd/certificates.ts";
import { checkKind } from "../kind.ts";

export default checkKind("certificates", {
  how:
    "the certificates that etcd and the engine use are read on the host, " +
    "and checked for their dates, CA and addresses",
  mayBe:
    "certificates that were not renewed in time or belong to another cluster, " +
    "or a host whose address has changed",
  async probe({ on, member: name = on, address }, sessions) {
    const found = await hostCertificates({ name, session: sessions(on) });
    if (!found) return { passed: false, actual: `${on} does not answer` };
    if (found.length === 0) return { passed: false, actual: `etcd on ${on} has no certificate` };
    const findings = judgeCertificates(found, address);
    const messages = findings.map(({ level, what, fix }) =>
      level === "warning" ? `${what}: ${fix}` : what,
    );
    const passed = findings.every(({ level }) => level !== "problem");
    return { passed, actual: messages.join("; ") };
  },
});
