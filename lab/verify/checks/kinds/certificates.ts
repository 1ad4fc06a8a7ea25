import { hostCertificates, judgeCertificates } from "../../../hosts/etcd/certificates.ts";
import { checkKind } from "../kind.ts";

export default checkKind("certificates", {
  how: "the certificates that etcd and the engine use are read on the host: their dates, their CA, and the addresses they are for",
  mayBe:
    "certificates that were not renewed in time, files of another cluster, or a host with another address",
  async probe({ on, address }, sessions) {
    const found = await hostCertificates(sessions(on));
    if (!found) return { passed: false, actual: `${on} does not answer` };
    if (found.length === 0) return { passed: false, actual: `etcd on ${on} has no certificate` };
    const findings = judgeCertificates(found, address);
    const said = findings.map(({ level, what, fix }) =>
      level === "warning" ? `${what}: ${fix}` : what,
    );
    return { passed: findings.every(({ level }) => level !== "problem"), actual: said.join("; ") };
  },
});
