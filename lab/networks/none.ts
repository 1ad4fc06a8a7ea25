import type { Driver } from "./driver.ts";

export const none: Driver = {
  what: "no network: its containers have a loopback and nothing else",
  way: async (_, { container }) => [[container.name, "has a loopback and nothing else: no traffic in or out"]],
};
