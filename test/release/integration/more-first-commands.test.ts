import { describeFirstCommands } from "../../support/firstCommands.ts";
import { DEBIAN_13, NEWEST } from "../../support/stock.ts";

describeFirstCommands(DEBIAN_13);
describeFirstCommands(NEWEST);
