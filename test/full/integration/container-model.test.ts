import { describeModel } from "../../support/container/model.ts";

describeModel([1, 2, 3], 6);
