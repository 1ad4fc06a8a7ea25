import { Container, MacvlanNetwork, OutsideHost } from "../components/index.ts";
import { labImage } from "./shared/images.ts";

const image = labImage("box");
const subnet = "10.98.6.0/24";
const lan = new OutsideHost("lan", {
  containerName: "example-lan",
  image,
  interface: "example-parent",
  subnet,
});
const { networkName: network } = new MacvlanNetwork("net", {
  networkName: "example-macvlan",
  parent: lan.interface,
  subnet,
  gateway: lan.address,
  ipRange: "10.98.6.128/28",
});
new Container("mac", { containerName: "example-mac", image, network, address: "10.98.6.129" });
