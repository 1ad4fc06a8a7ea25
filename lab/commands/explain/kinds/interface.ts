import { type Interface, inWords } from "../../../hosts/interfaces.ts";
import { observe } from "../../../hosts/observe.ts";
import { ifSeen } from "../../../hosts/probeError.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { labelled } from "../../terminal/table.ts";
import type { Finder } from "../finder.ts";
import { explanation, sections } from "../format.ts";

export const findInterface: Finder = async (context, _, name) => {
  const all = await allInterfaces(context);
  const told = () => explanation([], explainInterfaces(name, all));
  return all.some(({ found }) => found.name === name)
    ? { name, explain: async () => told() }
    : undefined;
};

interface Placed {
  readonly where: string;
  readonly found: Interface;
}

/** The interfaces that can be seen on all hosts, including those in containers and namespaces. */
const allInterfaces = async ({ hosts }: EnvironmentContext): Promise<Placed[]> =>
  (await Promise.all(hosts.map((host) => ifSeen(placedOn(host))))).flatMap((found) => found ?? []);

async function placedOn({ session, name }: EnvironmentHost): Promise<Placed[]> {
  const { containers, interfaces, inside, namespaces } = observe(session);
  const running = [...(await containers()).values()].filter(
    (each) => each.running && each.details.networkMode !== "host",
  );
  const all = await Promise.all(
    [
      { where: name, found: interfaces() },
      ...running.map((each) => ({
        where: `the container ${each.name} on ${name}`,
        found: inside(each),
      })),
      ...(await namespaces()).map((each) => ({
        where: `the namespace ${each} on ${name}`,
        found: inside(each),
      })),
    ].map(async ({ where, found }) =>
      ((await ifSeen(found)) ?? []).map((each) => ({ where, found: each })),
    ),
  );
  return all.flat();
}

function explainInterfaces(name: string, all: readonly Placed[]): string {
  const told = all
    .filter(({ found }) => found.name === name)
    .map(({ where, found }) => {
      const other = otherEnd(all, found);
      const isLoose =
        found.kind === "veth" &&
        found.master === undefined &&
        other &&
        other.where !== where &&
        where.startsWith("this");
      return sections(
        `${name} is an interface of ${where}`,
        labelled([
          ["is", `${inWords(found)}, number ${found.index}`],
          ...(found.peer === undefined ? [] : [["veth pair", cableInWords(found.peer, other)]]),
          ...(isLoose
            ? [["bridge", "not a port of any bridge, so its frames reach only this host"]]
            : []),
          ...all
            .filter((each) => each.found.master === name && each.where === where)
            .map((each) => ["port", inWords(each.found)]),
        ]),
      );
    });
  return told.join("\n\n");
}

const cableInWords = (peer: number, other: Placed | undefined): string =>
  other
    ? `the other end is ${inWords(other.found)}, of ${other.where}`
    : `the other end is number ${peer}, elsewhere`;

/**
 * Interface numbers are unique only within a namespace, so both ends of a veth pair must refer to
 * each other.
 */
const otherEnd = (all: readonly Placed[], { index, peer, kind }: Interface): Placed | undefined =>
  kind !== "veth"
    ? undefined
    : all.find(
        ({ found }) => found.index === peer && found.peer === index && found.kind === "veth",
      );
