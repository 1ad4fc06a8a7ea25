import { printable } from "../../../components/internal/util/printable.ts";

/**
 * Formats rows as a text table in which each column is as wide as its widest cell. All lines of a
 * multi-line cell stay in the cell's column.
 */
export function table(rows: readonly (readonly string[])[]): string {
  const cells = rows.map((row) => row.map((cell) => printable(cell).split("\n")));
  const widths = cells.reduce<number[]>(
    (all, row) => row.map((lines, i) => Math.max(all[i] ?? 0, ...lines.map(widthOf))),
    [],
  );
  const padded = (text = "", width = 0) => text + " ".repeat(Math.max(0, width - widthOf(text)));
  return cells
    .flatMap((row) =>
      Array.from({ length: Math.max(1, ...row.map((lines) => lines.length)) }, (_, line) =>
        row
          .map((lines, i) => padded(lines[line], widths[i]))
          .join("  ")
          .trimEnd(),
      ),
    )
    .join("\n");
}

const WIDE =
  /[\p{sc=Han}\p{sc=Hangul}\p{sc=Hiragana}\p{sc=Katakana}\p{Emoji_Presentation}\u3000-\u303e\uff01-\uff60]/u;

/** Returns the width of a text in terminal columns. CJK characters and emoji take two columns. */
const widthOf = (text: string): number =>
  [...text.replace(/[\p{M}\p{Cf}]/gu, "")].reduce(
    (sum, letter) => sum + (WIDE.test(letter) ? 2 : 1),
    0,
  );

/** Formats label-value rows as aligned lines, such as `Fix:  docker start web`. */
export const labelled = (rows: readonly (readonly string[])[]): string =>
  table(
    rows.map(([label = "", ...values]) => [
      `${label.charAt(0).toUpperCase()}${label.slice(1)}:`,
      ...values,
    ]),
  );
