import { refuseRejectedLogin } from "../../host/access/firstLogin.ts";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import type { ComposePlan } from "../plan/types.ts";
import { loginOnHost, sessionOnHost } from "./ask.ts";
import { containersByMachine } from "./formerMachines.ts";
import { sshHostNamed } from "./names.ts";
import type { ProjectContext } from "./types.ts";

export async function refuseRejectedLogins(
  { component, args, history }: ProjectContext,
  { sites }: ComposePlan,
  waitsForOthers: boolean,
): Promise<void> {
  if (isLab()) return;
  const used = containersByMachine(history);
  const judgements = sites.map(async ({ host: name = "", machine = "" }) => {
    const host = sshHostNamed(args, name);
    await refuseRejectedLogin({
      host,
      name,
      login: await loginOnHost(component, host),
      runsScripts: true,
      waitsForOthers,
      // An update may go on without a machine that has been replaced (absentHosts.ts).
      leavesHostKeyToCaller: used.has(machine),
    });
  });
  await Promise.all(judgements);
}

/** Call this function once the project's dependencies have run, which may have mended a login. */
export async function retryLogins({ component, args }: ProjectContext): Promise<void> {
  const hosts = Object.values(args.hosts ?? {});
  const sessions = await Promise.all(hosts.map((host) => sessionOnHost(component, host)));
  for (const session of sessions) session?.forgetFailure();
}
