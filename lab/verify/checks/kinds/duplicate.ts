import { parseCidr } from "../../../../components/internal/index.ts";
import { readContainers } from "../../../hosts/containers.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { requireNetwork } from "../../../hosts/required.ts";
import { inspectAsJson } from "../../../hosts/sessions.ts";
import { DUPLICATE_LABEL, freeNameForDuplicate } from "../duplicates.ts";
import { checkKind } from "../kind.ts";

export default checkKind("duplicate", {
  how:
    "a container of the same name is run on the other host, " +
    "whose engine must refuse the duplicate",
  mayBe: "a cluster store that does not respond, or a network that the hosts do not share",
  isSlow: () => true,
  async probe({ on, network, container, holder }, sessions) {
    const session = sessions(on);
    const { subnets } = await requireNetwork(session, network);
    await freeNameForDuplicate(session, on, container);
    // The check creates a container with a name that is already in use on the overlay network. Any
    // image will do, because the engine must refuse to start that duplicate.
    const image = await session.runOrUndefined(["docker", "images", "--quiet", "--no-trunc"]);
    // Give the duplicate container an address at the end of the subnet, so that it is not assigned
    // the original container's address. An engine that once held the original's address would keep
    // routing packets for that address to its own host.
    const [subnet = ""] = subnets;
    const address = parseCidr(subnet).endAddressExclusive().correctForm();
    // While the original container's host restarts, the container's name is free. A duplicate that
    // took the name then would prevent the original from starting. So confirm that the original
    // runs, with a fresh query and as the last step before the test.
    const [original] = readContainers(
      await inspectAsJson(holder, sessions(holder).run, "container", [container]),
    );
    if (!original?.running) throw new ProbeError(`the container ${container} is not running`);
    // This shell script creates, starts and removes the duplicate container. It removes the
    // duplicate by id, because another container may have the name by then. The removal comes
    // before any output, because a write would kill the script if the `lab` command has already
    // exited.
    const script = `{ id=$(docker create --label ${DUPLICATE_LABEL} --name "$0" --network "$1" --ip "$3" "$2" true); } 2>&1 || exit 0
      said=$(docker start "$id" 2>&1); code=$?
    docker rm --force --volumes "$id" >/dev/null; echo "$said"; echo "exit code $code"`;
    const output = await session.runOrUndefined([
      "sh",
      "-c",
      script,
      container,
      network,
      image?.split("\n")[0] ?? "",
      address,
    ]);
    const refused = new RegExp(
      `endpoint with name ${container} already exists in network ${network}`,
    ).exec(output ?? "");
    return {
      passed: refused !== null,
      actual: refused?.[0] ?? `not refused: ${output?.slice(-80) ?? "no answer"}`,
    };
  },
});
