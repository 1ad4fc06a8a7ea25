import { onParent } from "./onParent.ts";

export const ipvlan = onParent("ipvlan", {
  mode: "l2",
  mac: "the parent's MAC address, which all its containers share",
});
