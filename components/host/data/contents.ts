import { perRun } from "../../internal/pulumi/sdk.ts";
import { readFacts } from "../../internal/shell/facts.ts";
import type { ScriptShell } from "../../internal/shell/hostShell.ts";
import { assignments, readScript } from "../../internal/shell/scriptText.ts";
import { sessionFor } from "../../internal/ssh/sessions.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import type { Store } from "../../internal/state/records/data.ts";
import { DOCKER_PROVIDER, REMOTE_COMMAND } from "../../internal/state/resource.ts";
import { cached } from "../../internal/util/objects.ts";
import { askIn } from "../access/askIn.ts";
import type { Engine } from "../engine/engine.ts";
import { recordedEngineOf } from "../engine/otherEngines.ts";
import { loginOn, usesSudo } from "../machines/knock.ts";
import { machineOf } from "../machines/recorded.ts";
import type { Contents } from "./losses.ts";
import { recordedMachinesIn } from "./recorded.ts";
import { isOnSameMachine, type Place, PRACTICE_MACHINE } from "./stores.ts";

// Looks into stores. Only an edit raises such a question, apart from the volumes that Pulumi manages.

const SCRIPT = new URL("contents.sh", import.meta.url);

/** A shell in which the docker command reaches a machine's engine. contents.sh describes `access`. */
export interface Login {
  readonly shell: ScriptShell;
  readonly access: "ssh" | "local" | "api";
}

export function loginOfEngine({ askingShell, shell }: Engine, sudo?: boolean): Login {
  if (shell.login !== undefined) return { shell: { ...askingShell, sudo }, access: "ssh" };
  return { shell: askingShell, access: shell.isRemote ? "api" : "local" };
}

/** Resolves to undefined in a preview that cannot reach the machine yet. */
type LogIn = () => Promise<Login | undefined>;

const declaredLogins = perRun((): { readonly place: Place; readonly logIn: LogIn }[] => []);

/** The program's login comes before the state's, which may have an outdated address or key. */
export function offerLogin(place: Place, logIn: LogIn): void {
  declaredLogins().push({ place, logIn });
}

const answers = perRun(() => new Map<string, Promise<Contents>>());

export const keyOfStore = ({ kind, name, machine, port }: Store): string =>
  JSON.stringify([kind, name, machine, port]);

/** Returns what a store held when this run first asked. A `quick` look measures no volume. */
export const lookInto = (store: Store, effort: "quick" | "thorough"): Promise<Contents> =>
  cached(answers(), effort + keyOfStore(store), () =>
    store.machine === undefined ? lookEverywhere(store, effort) : lookOnMachine(store, effort),
  );

async function lookOnMachine(store: Store, effort: "quick" | "thorough"): Promise<Contents> {
  if (store.machine === "") return { kind: "missing" };
  const login = await loginFor(store);
  if (!login) return { kind: "unseen" };
  const variables = {
    KIND: store.kind,
    NAME: store.name,
    ACCESS: login.access,
    MEASURES: effort === "quick" ? "no" : "yes",
  };
  const printed = await askIn(login.shell, `${assignments(variables)}\n${readScript(SCRIPT)}`);
  if (printed instanceof Error) return { kind: "silent", silence: printed.message };
  const facts = readFacts(printed);
  const entries = facts.all("entry");
  return {
    kind: (facts.get("kind") ?? "unseen") as Contents["kind"],
    entries: entries.length > 0 ? entries : undefined,
    created: facts.get("created"),
  };
}

/** A silent host counts only if no other host has the store. */
async function lookEverywhere(store: Store, effort: "quick" | "thorough"): Promise<Contents> {
  const engines = recordedMachinesIn(await recordedState()).filter(
    ({ resource, machine }) => resource.type === DOCKER_PROVIDER && machine !== PRACTICE_MACHINE,
  );
  const all = await Promise.all(
    engines.map(async ({ machine, port, resource }) => ({
      ...(await lookInto({ ...store, machine, port }, effort)),
      foundOn: machineOf(resource)?.address ?? "this machine",
    })),
  );
  const [worst] = ["data", "unseen", "empty", "silent"].flatMap((kind) =>
    all.filter((contents) => contents.kind === kind),
  );
  return worst ?? { kind: "missing" };
}

async function loginFor(store: Store): Promise<Login | undefined> {
  const declared = declaredLogins().find(({ place }) =>
    [place.volume, place.folder].some((machine) => isOnSameMachine({ ...place, machine }, store)),
  );
  const login = await declared?.logIn();
  if (login) return login;

  const machines = recordedMachinesIn(await recordedState());
  const recorded = machines.filter((each) => isOnSameMachine(each, store));
  const provider = recorded.find(({ resource }) => resource.type === DOCKER_PROVIDER)?.resource;
  // Our scripts have their key in the state, and may use sudo. A user's own command may lack both.
  const dialled = recorded
    .filter(
      ({ resource }) =>
        resource.type === REMOTE_COMMAND && resource.urn.includes("dockernet:index:"),
    )
    .map(({ resource }) => machineOf(resource))
    .find((machine) => machine?.hostKey);
  if (!dialled) return provider && loginOfEngine((await recordedEngineOf(provider)).engine);
  return { shell: sessionFor(loginOn(dialled)).shell(usesSudo(dialled)), access: "ssh" };
}
