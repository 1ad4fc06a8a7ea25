import assert from "node:assert/strict";
import { judgeAbsences } from "../../../../components/compose/connect/absences.ts";
import type { LoginResponse } from "../../../../components/internal/ssh/response.ts";

type Kind = LoginResponse["kind"];

function judged(...kinds: Kind[]) {
  const { absent, lines } = judgeAbsences(
    kinds.map((kind, index) => ({
      name: `h${index + 1}`,
      failure: kind === "answers" ? undefined : { kind, reason: "" },
      ifLost: `<lost h${index + 1}>`,
    })),
  );
  return { absent, advice: lines.join("\n").match(/<lost \w+>|VPN|ufw limit/g) ?? [] };
}

describe("hosts of a Compose project that cannot be used", () => {
  const ROWS: [Kind[], string[], string[]][] = [
    [["answers", "answers"], [], []],
    [["answers", "silent"], ["h2"], ["<lost h2>"]],
    [["other key", "answers"], ["h1"], ["<lost h1>"]],
    [["answers", "refuses"], ["h2"], ["ufw limit"]],
    [
      ["refuses", "refuses"],
      ["h1", "h2"],
      ["ufw limit", "ufw limit"],
    ],
    [["silent", "silent"], ["h1", "h2"], ["VPN"]],
    [["cut off", "silent"], ["h1", "h2"], ["VPN"]],
    [["silent"], ["h1"], ["VPN", "<lost h1>"]],
    [["cut off"], ["h1"], ["VPN"]],
    [["answers", "unclear"], [], []],
  ];
  for (const [kinds, absent, advice] of ROWS) {
    it(`gets the advice [${advice}] after [${kinds}]`, () =>
      assert.deepEqual(judged(...kinds), { absent, advice }));
  }
});
