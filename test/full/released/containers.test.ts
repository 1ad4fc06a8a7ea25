import { describeUpgrades } from "../../support/container/upgrades.ts";

describeUpgrades("local");
