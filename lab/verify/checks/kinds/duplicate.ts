import { parseCidr } from "../../../../components/lib/cidr.ts";
import { readContainers } from "../../../hosts/containers.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { networkOf } from "../../../hosts/required.ts";
import { inspected } from "../../../hosts/sessions.ts";
import { checkKind } from "../kind.ts";

export default checkKind("duplicate", {
  how: "a container of the same name is run on the other host: the engine must refuse it",
  mayBe: "a store that does not answer, or a network that is not shared",
  isSlow: () => true,
  async probe({ on, network, container, holder }, sessions) {
    const session = sessions(on);
    const { subnets } = await networkOf(session, network);
    const containers = [...(await session.containers()).values()];
    if (containers.some(({ name }) => name === container)) {
      throw new ProbeError(
        `${on} already has a container ${container}, so a duplicate cannot be tested`,
      );
    }
    // Any image will do, since the container must never start.
    const image = await session.runOrUndefined(["docker", "images", "--quiet", "--no-trunc"]);
    // It must not use the other container's address either: an engine that had the address keeps
    // routing its packets to itself.
    const [subnet = ""] = subnets;
    const address = parseCidr(subnet).endAddressExclusive().correctForm();
    // The name is free while the other host restarts, and taking it then would prevent the
    // container from starting there. So check last, and again, that the container runs.
    const [held] = readContainers(
      await inspected(holder, sessions(holder).run, "container", [container]),
    );
    if (!held?.running) throw new ProbeError(`the container ${container} is not running`);
    // It is removed by its id, since the name may be another one's by now, and before printing,
    // since the reader may have exited.
    const script = `{ id=$(docker create --name "$0" --network "$1" --ip "$3" "$2" true); } 2>&1 || exit 0
      said=$(docker start "$id" 2>&1); code=$?
    docker rm --force --volumes "$id" >/dev/null; echo "$said"; echo "exit code $code"`;
    const said = await session.runOrUndefined([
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
    ).exec(said ?? "");
    return {
      passed: refused !== null,
      actual: refused?.[0] ?? `not refused: ${said?.slice(-80) ?? "no answer"}`,
    };
  },
});
