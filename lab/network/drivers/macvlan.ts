import { onParent } from "./onParent.ts";

export const macvlan = onParent("macvlan", {
  mode: "bridge",
  mac: "the container's own MAC address",
});
