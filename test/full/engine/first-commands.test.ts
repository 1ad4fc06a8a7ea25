import { describeFirstCommands } from "../../support/firstCommands.ts";
import { NODE_20 } from "../../support/stock.ts";

describeFirstCommands(NODE_20);
