import type { Driver } from "./driver.ts";

export const host: Driver = {
  what: "the network of the host: its containers share the network namespace",
};
