import { describeModel } from "../../support/container/model.ts";

describeModel([11, 12, 13, 14, 15], 40);
