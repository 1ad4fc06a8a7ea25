import { run } from "../../../components/lib/util/run.ts";

/**
 * Lessons give what they make by hand a name that begins with `hand-`. Prints the command that
 * removes each.
 */
const LIST = String.raw`
  each() { listed=$(eval "$1"); printf '%s\n' "$listed" | sed -En "$2"; }
  name='(hand-[a-z0-9-]+|veth-left)'
  each 'docker ps --all --format {{.Names}}' "s/^$name$/docker rm --force --volumes \1/p"
  each 'docker network ls --format {{.Name}}' "s/^$name$/docker network rm \1/p"
  each 'iptables --wait -t raw -S' "s,^-A ([A-Za-z0-9./ -]* -i $name -j DROP)$,iptables --wait -t raw -D \1,p"
  each 'ip -brief link show type veth' "s/^$name@.*/ip link delete \1/p"
  each 'ip netns list' "s/^$name( .*)?$/ip netns delete \1/p"`;

const removals = async (): Promise<string[]> =>
  (await run("sh", ["-euc", LIST])).split("\n").filter(Boolean);

/**
 * Returns a function that removes what a lesson has made by hand from now on. What exists already
 * is a learner's.
 */
export async function watchHandMade(): Promise<() => Promise<void>> {
  const others = await removals();
  return async () => {
    for (const command of await removals())
      if (!others.includes(command)) await run("sh", ["-c", command]);
  };
}
