const hex = (address: string) =>
  Buffer.from(address.split(".").map(Number)).reverse().toString("hex").toUpperCase();

/** Returns a line of /proc/net/route. */
export const route = (base: string, mask: string, gateway = "0.0.0.0", device = "eth0") =>
  [device, hex(base), hex(gateway), 1, 0, 0, 0, hex(mask)].join("\t");
