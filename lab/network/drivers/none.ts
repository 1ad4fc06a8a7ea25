import type { Driver } from "./driver.ts";

export const none: Driver = {
  what: "no network: its containers have a loopback and nothing else",
};
