import { run } from "../../../components/internal/util/run.ts";

/**
 * A script that prints a removal command for each object that a lesson creates by hand. The script
 * recognizes these objects by name: `hand-*` or `veth-left`.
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
 * Returns a cleanup function that removes the objects that a lesson creates by hand after this
 * call. Objects that already exist may belong to a learner, so the cleanup keeps them.
 */
export async function watchHandMade(): Promise<() => Promise<void>> {
  const others = await removals();
  return async () => {
    for (const command of await removals())
      if (!others.includes(command)) await run("sh", ["-c", command]);
  };
}
