import { XMLBuilder } from "fast-xml-parser";
import { printable } from "../../../components/internal/index.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";

/** Formats results as JUnit XML: one suite per lab, one case per check, times in seconds. */
export function resultJunit(environment: string, results: readonly CheckResult[]): string {
  const labs = [...new Set(results.map(({ check }) => check.lab))];
  const suite = (lab: string) => {
    const own = results.filter(({ check }) => check.lab === lab);
    return {
      ...attributes({ name: lab, ...totals(own) }),
      testcase: own.map((result) => testcase(environment, result)),
    };
  };
  const root = {
    ...attributes({ name: environment, ...totals(results) }),
    testsuite: labs.map(suite),
  };
  // By default, XMLBuilder writes an attribute whose value is "true" without the value, as in HTML.
  // That is invalid XML, so turn `suppressBooleanAttributes` off.
  const builder = new XMLBuilder({
    ignoreAttributes: false,
    suppressBooleanAttributes: false,
    attributeNamePrefix: MARK,
    format: true,
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n${builder.build({ testsuites: root })}`.trimEnd();
}

function testcase(environment: string, { check, passed, actual, ms }: CheckResult) {
  const name = `${check.id}: ${check.title}`;
  const head = attributes({ classname: `${environment}.${check.lab}`, name, time: seconds(ms) });
  if (passed) return head;
  const hint = `npx lab explain ${environment} ${check.id}`;
  return {
    ...head,
    failure: { ...attributes({ type: check.kind, message: actual }), "#text": printable(hint) },
  };
}

const totals = (results: readonly CheckResult[]) => ({
  tests: results.length,
  failures: results.filter(({ passed }) => !passed).length,
  time: seconds(results.reduce((sum, { ms }) => sum + ms, 0)),
});

const seconds = (ms: number): string => (ms / 1_000).toFixed(3);

const MARK = "@";
const attributes = (values: Readonly<Record<string, string | number>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(values).map(([key, value]) => [MARK + key, printable(String(value))]),
  );
