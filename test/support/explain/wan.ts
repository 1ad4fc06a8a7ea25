import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { decode, encode, RECURSION_AVAILABLE } from "dns-packet";

// The internet of scene.sh: a name server that knows example.test, and that site.

const NO_SUCH_NAME = 3;
const dns = createSocket("udp4", (bytes, { port, address }) => {
  const { id, questions = [] } = decode(bytes);
  const answers = questions.flatMap(({ name }) =>
    name === "example.test" ? { type: "A" as const, name, data: "203.0.113.9" } : [],
  );
  const flags = RECURSION_AVAILABLE | (answers.length > 0 ? 0 : NO_SUCH_NAME);
  dns.send(encode({ type: "response", id, flags, questions, answers }), port, address);
});
dns.bind(53, () => createServer((socket) => socket.destroy()).listen(80));
