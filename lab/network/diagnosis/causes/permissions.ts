import {
  type Finding,
  problem,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import type { Container } from "../../../hosts/containers.ts";
import { changeMount, type EtcFile } from "../../../hosts/etc/read.ts";
import { type Denial, denialOf } from "../../../hosts/etc/readers.ts";
import type { PathEndpoint } from "../../trace/ends.ts";

/** Reports a file for name resolution that root can read, but the sender's own process cannot. */
export async function judgeFilePermissions(
  from: PathEndpoint,
  file: EtcFile,
): Promise<{ readonly faults: Finding[]; readonly untested: string[] }> {
  const { name, netns, container } = from;
  const denial = container && (await denialOf(netns.host.session, container, file.name));
  if (denial === "unknown")
    return { faults: [], untested: [`whether the user of ${name} may read /etc/${file.name}`] };
  return { faults: denial ? denialFaults(from, container, file, denial) : [], untested: [] };
}

function denialFaults(
  { name, netns: { host } }: PathEndpoint,
  container: Container,
  file: EtcFile,
  denial: Denial,
): Finding[] {
  const user =
    denial.uid === undefined ? `the user of ${name}` : `the user ${denial.uid} in ${name}`;
  const what = `${user} may not read ${denial.path}, which the lookup of the name needs`;
  const report = (details: Parameters<typeof problem>[2]): Finding[] =>
    withHostInFixes(host.on, [problem("name-permission", what, details)]);
  if (denial.path === "/etc") {
    return report({
      fix: sh`docker exec --user 0 ${container.name} chmod a+x /etc`,
      caution: `the change lasts until ${name} is replaced, so also correct its image`,
    });
  }
  if (file.copy === undefined)
    return report(changeMount(file, container, sh`let every user read the file, with chmod a+r`));
  return report({
    fix: sh`chmod a+r ${file.copy}`,
    caution:
      "if the mode comes back at a start, check the container's entrypoint, and the umask and the default ACLs of the engine",
  });
}
