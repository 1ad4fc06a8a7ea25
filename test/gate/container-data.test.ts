import { describeSteps } from "../support/container/steps.ts";

describeSteps("local");
