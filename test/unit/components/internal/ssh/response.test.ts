import assert from "node:assert/strict";
import { verdictOn } from "../../../../../components/host/machines/knock.ts";
import { responseIn } from "../../../../../components/internal/ssh/response.ts";

const CLOSED = "\r\nConnection closed by UNKNOWN port 65535\r\n";
const TOO_MANY = "port 22:2: Too many authentication failures";

describe("ssh's failure to log in to node1, perhaps through bastion", () => {
  const OF_HOST = {
    denied: [
      "admin@node1: Permission denied (publickey).",
      `Received disconnect from 192.0.2.1 ${TOO_MANY}`,
      `Received disconnect from UNKNOWN ${TOO_MANY}\r\nDisconnected from UNKNOWN port 65535`,
    ],
    "other key": [
      "Host key for node1 has changed and you have requested strict checking.",
      "Host key for [node1]:2222 has changed and you have requested strict checking.",
    ],
    refuses: [
      "ssh: connect to host node1 port 22: Connection refused",
      `channel 0: open failed: connect failed: Connection refused${CLOSED}`,
    ],
    silent: [
      "ssh: connect to host node1 port 22: Operation timed out",
      "ssh: connect to host node1 port 22: No route to host",
      "ssh: Could not resolve hostname node1: Name or service not known",
      `channel 0: open failed: connect failed: No route to host${CLOSED}`,
    ],
    "cut off": [
      "ssh: connect to host node1 port 22: Network is unreachable",
      "ssh: Could not resolve hostname node1: Temporary failure in name resolution",
    ],
    unclear: [
      `channel 0: open failed: administratively prohibited: open failed${CLOSED}`,
      'Load key "key": invalid format\r\nadmin@node1: Permission denied (publickey).',
      "Connection closed by node1 port 22",
      "",
    ],
  };
  for (const [kind, messages] of Object.entries(OF_HOST)) {
    it(`may mean: ${kind}`, () => {
      for (const message of messages) {
        const response = responseIn(message, "node1");
        assert.deepEqual([response.kind, response.isOfJump], [kind, undefined], message);
      }
    });
  }

  it("may be the failure of the jump host, which says nothing about node1", () => {
    const kinds = {
      "ssh: connect to host bastion port 22: Connection timed out": "cut off",
      "Connection timed out during banner exchange\r\nConnection to 192.0.2.1 port 22 timed out":
        "cut off",
      "ssh: connect to host bastion port 22: Connection refused": "refuses",
      "admin@bastion: Permission denied (publickey).": "denied",
      [`Received disconnect from 192.0.2.1 ${TOO_MANY}`]: "denied",
      "Host key for bastion has changed and you have requested strict checking.": "other key",
    };
    for (const [message, kind] of Object.entries(kinds)) {
      const response = responseIn(`${message}${CLOSED}`, "node1");
      assert.deepEqual([response.kind, verdictOn(response).kind], [kind, "unclear"], message);
    }
  });

  it("is silence if the workstation itself refuses a forwarded port", () => {
    const refused = "ssh: connect to host 127.0.0.1 port 2222: Connection refused";
    assert.equal(responseIn(refused, "127.0.0.1").kind, "silent");
  });
});
