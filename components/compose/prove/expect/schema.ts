import * as z from "zod";
import { isPort } from "../../../internal/util/numbers.ts";
import { expected, text } from "../../../internal/util/words.ts";
import { portOf } from "./expectations.ts";

const A_TARGET = expected("a service or an address with its port, such as db:5432");
const target = z
  .string(A_TARGET)
  .regex(/^\w[\w.-]*:\d{1,5}$/, { ...A_TARGET, abort: true })
  .refine((value) => isPort(portOf(value)), expected("a port from 1 to 65535"))
  .optional();

const A_PATH = expected("a percent-encoded path such as /healthz");
const A_STATUS = expected("a status from 200 to 599");

function combinationProblem(entry: Readonly<Record<string, unknown>>): string | undefined {
  const given = (...keys: string[]) => keys.filter((key) => entry[key] !== undefined);
  const [verb, secondVerb] = given("reaches", "blocked", "http");
  if (!verb || secondVerb) return "expected either reaches or blocked or http";
  const [misplaced] = verb === "http" ? given("from") : given("path", "status", "text");
  if (misplaced) return `${verb} takes no ${misplaced}`;
  return verb !== "http" && !entry.from ? `${verb} needs from, the name of a service` : undefined;
}

export const expectSetting = z
  .array(
    z
      .strictObject({
        from: text("the name of a service").optional().describe("The service that connects"),
        reaches: target.describe(
          "Target that the service must reach: `SERVICE:PORT`, " +
            "or an address or DNS name with a port",
        ),
        blocked: target.describe(
          "Target that the service must not reach: `SERVICE:PORT`, or an address with a port",
        ),
        http: target.describe(
          "`SERVICE:PORT` whose published port must answer an HTTP GET; PORT is the container's",
        ),
        path: z
          .string(A_PATH)
          .regex(/^\/[!-~]*$/, A_PATH)
          .optional()
          .describe("Path of the request; by default `/`"),
        status: z
          .int(A_STATUS)
          .min(200, A_STATUS)
          .max(599, A_STATUS)
          .optional()
          .describe("Status of the response; by default 200"),
        text: text("a text").optional().describe("Text that the response's body must contain"),
      })
      .superRefine((entry, context) => {
        const message = combinationProblem(entry);
        if (message) context.addIssue({ code: "custom", message });
      }),
    expected('a list such as [{from: web, reaches: "db:5432"}]'),
  )
  .default([])
  .describe("Which service must reach which TCP port, which must not, and which pages must answer");
