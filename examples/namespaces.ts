import { NetworkNamespace, VethPair } from "../components/index.ts";

const left = new NetworkNamespace("left", { namespace: "example-left" });
const right = new NetworkNamespace("right", { namespace: "example-right" });
new VethPair("pair", {
  ends: [
    { namespace: left.namespace, interface: "veth-left", address: "10.98.1.1/24" },
    { namespace: right.namespace, interface: "veth-right", address: "10.98.1.2/24" },
  ],
});
