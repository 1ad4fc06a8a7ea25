import { NEWEST } from "../../support/released/releases.ts";
import { describeUpgrade } from "../../support/released/upgrade.ts";

describeUpgrade(NEWEST);
