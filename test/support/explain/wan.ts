import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { decode, encode, RECURSION_AVAILABLE } from "dns-packet";

// Simulates the internet for fixture.sh: a DNS server that resolves example.test, a TCP server for
// that site, and a second DNS server that resolves no name at all.

const RECORDS = [
  [/^example\.test$/, "A", "203.0.113.9"],
  [/\.wildcard\.test$/, "A", "192.0.2.1"],
  [/^six\.test$/, "AAAA", "2001:db8:ff::9"],
] as const;

const NO_SUCH_NAME = 3;

function nameServer(records: readonly (typeof RECORDS)[number][]) {
  const socket = createSocket("udp4", (bytes, { port, address }) => {
    const { id, questions = [] } = decode(bytes);
    const { name = "", type: wanted } = questions[0] ?? {};
    const known = records.filter(([pattern]) => pattern.test(name));
    const answers = known.flatMap(([, type, data]) =>
      type === wanted ? { type, name, data } : [],
    );
    const flags = RECURSION_AVAILABLE | (known.length > 0 ? 0 : NO_SUCH_NAME);
    socket.send(encode({ type: "response", id, flags, questions, answers }), port, address);
  });
  return socket;
}

nameServer([]).bind(53, "192.0.2.3");
nameServer(RECORDS).bind(53, "192.0.2.2", () =>
  createServer((socket) => socket.destroy()).listen(80),
);
