import { rejectionInWords, rejectionOf } from "../../host-script/firstLogin.ts";
import { isLab } from "../../lib/pulumi/commandLines.ts";
import type { ComposePlan } from "../plan/types.ts";
import { ComposeError } from "../read/command.ts";
import { loginOnHost, sessionOnHost } from "./ask.ts";
import { containersByMachine } from "./formerMachines.ts";
import { sshHostNamed } from "./names.ts";
import type { ProjectContext } from "./types.ts";

/** Throws a ComposeError if a host that runs services rejects the login. */
export async function refuseRejectedLogins(
  { component, args, history }: ProjectContext,
  { sites }: ComposePlan,
  waitsForOthers: boolean,
): Promise<void> {
  if (isLab()) return;
  const used = containersByMachine(history);
  const judgements = sites.map(async ({ host: name = "", machine = "" }) => {
    const host = sshHostNamed(args, name);
    const login = await loginOnHost(component, host);
    const use = { host, name, login, needsSudo: host.sudo === true, waitsForOthers };
    const found = await rejectionOf(use);
    // An update may go on without a machine that has been replaced (absentHosts.ts).
    const isAbsent = found?.id === "host-key" && used.has(machine);
    return found?.level === "problem" && !isAbsent ? [rejectionInWords(use, found)] : [];
  });
  const rejections = (await Promise.all(judgements)).flat();
  if (rejections.length > 0) throw new ComposeError(rejections.join("\n"));
}

/** Call this function once the project's dependencies have run, which may have mended a login. */
export async function retryLogins({ component, args }: ProjectContext): Promise<void> {
  const hosts = Object.values(args.hosts ?? {});
  const sessions = await Promise.all(hosts.map((host) => sessionOnHost(component, host)));
  for (const session of sessions) session?.forgetFailure();
}
