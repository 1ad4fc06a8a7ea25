import { describeRepairs } from "../../support/container/repairs.ts";
import { describeSteps } from "../../support/container/steps.ts";

describeSteps("remote");
describeRepairs("remote");
