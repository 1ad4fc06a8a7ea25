import assert from "node:assert/strict";
import { responseIn } from "../../../../components/machines/knock.ts";

const CLOSED = "\r\nConnection closed by UNKNOWN port 65535\r\n";

describe("ssh's failure to log in to node1, perhaps through bastion", () => {
  const MESSAGES = {
    answers: ["admin@node1: Permission denied (publickey)."],
    "other key": [
      "Host key for node1 has changed and you have requested strict checking.",
      "Host key for [node1]:2222 has changed and you have requested strict checking.",
    ],
    silent: [
      "ssh: connect to host node1 port 22: Connection refused",
      "ssh: connect to host node1 port 22: Operation timed out",
      "ssh: connect to host node1 port 22: No route to host",
      "ssh: Could not resolve hostname node1: Name or service not known",
      `channel 0: open failed: connect failed: No route to host${CLOSED}`,
    ],
    unclear: [
      "ssh: connect to host node1 port 22: Network is unreachable",
      "ssh: Could not resolve hostname node1: Temporary failure in name resolution",
      `ssh: connect to host bastion port 22: Connection timed out${CLOSED}`,
      `admin@bastion: Permission denied (publickey).${CLOSED}`,
      `Host key for bastion has changed and you have requested strict checking.${CLOSED}`,
      `channel 0: open failed: administratively prohibited: open failed${CLOSED}`,
      `Connection timed out during banner exchange\r\nConnection to 192.0.2.1 port 22 timed out${CLOSED}`,
      "Connection closed by node1 port 22",
      "",
    ],
  };
  for (const [kind, messages] of Object.entries(MESSAGES)) {
    it(`may mean: ${kind}`, () => {
      for (const message of messages)
        assert.equal(responseIn(message, "node1").kind, kind, message);
    });
  }
});
