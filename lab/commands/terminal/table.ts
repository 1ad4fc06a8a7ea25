import stringWidth from "fast-string-width";
import { printable } from "../../../components/internal/index.ts";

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

/** Format characters, such as the zero-width space, take no column, but the library counts them. */
const widthOf = (text: string): number => stringWidth(text.replace(/\p{Cf}/gu, ""));

/** Formats label-value rows as aligned lines, such as `Fix:  docker start web`. */
export const labelled = (rows: readonly (readonly string[])[]): string =>
  table(
    rows.map(([label = "", ...values]) => [
      `${label.charAt(0).toUpperCase()}${label.slice(1)}:`,
      ...values,
    ]),
  );
