import { requireRunningContainer } from "../../../hosts/required.ts";
import { DUPLICATE_LABEL, freeNameForDuplicate } from "../duplicates.ts";
import { checkKind } from "../kind.ts";

/**
 * How long the duplicate container may take to start and join the network. Without a limit, the
 * engine may wait much longer, for example on a drained swarm node.
 */
const JOIN_SEC = 8;

export default checkKind("namesake", {
  how:
    "a container of the same name is run on the other host, " +
    "the name is looked up on that host, and the duplicate is then removed",
  mayBe:
    "an engine that refuses the name, " +
    "or a network whose engines do not tell each other about their containers",
  isSlow: () => true,
  // This check starts a second container with an existing container's name. Meanwhile the name
  // resolves to two addresses, which would break checks that run in parallel.
  runsAlone: true,
  async probe({ on, network, container, holder, like }, sessions) {
    const session = sessions(on);
    const original = await requireRunningContainer(sessions(holder), container);
    const { name: neighbour } = await requireRunningContainer(session, like);
    await freeNameForDuplicate(session, on, container);
    // This shell script starts a second container with the same name, and looks the name up in DNS.
    // The lookup is retried, because an engine learns the container names of other hosts with a
    // short delay. BusyBox's nslookup also prints the name server's address, but with a port, so
    // the sed pattern skips that line.
    const script = `image=$(docker inspect --format '{{.Image}}' "$2")
      { id=$(docker create --label ${DUPLICATE_LABEL} --name "$0" --network "$1" "$image" sleep 60); } 2>&1 || exit 0
      said=$(timeout ${JOIN_SEC} docker start "$id" 2>&1)
    code=$?
    for _ in 1 2 3 4 5 6 7 8 9 10; do
      found=$(docker exec "$2" nslookup "$0" 2>/dev/null | sed -n 's/^Address[^:]*: *\\([0-9.]*\\)$/\\1/p' | sort -u)
      if [ "$code" -ne 0 ] || [ "$(echo "$found" | grep -c .)" -ge 2 ]; then break; fi
      sleep 0.3
    done
    docker rm --force --volumes "$id" >/dev/null 2>&1
    if [ "$code" -eq 0 ]; then echo "let in" $found; else echo "$said" | tail -n 1; fi`;
    const output =
      (await session.runOrUndefined(["sh", "-c", script, container, network, neighbour])) ??
      "no answer";
    const addresses = /^let in (.*)$/m.exec(output)?.[1]?.split(" ");
    if (!addresses) return { passed: false, actual: `not let in: ${output.slice(-120)}` };
    const includesOriginal = addresses.includes(original.addresses[network] ?? "");
    return {
      passed: includesOriginal && addresses.length === 2,
      actual: `let in: ${container} is ${addresses.join(" and ")}`,
    };
  },
});
