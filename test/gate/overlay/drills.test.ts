import { DRILLS } from "../../../lab/teach/drills/catalogue.ts";
import { byCommands, describeDrills, isInGate } from "../../support/environment/drills.ts";

describeDrills("lab drill (the gate's subset)", DRILLS.filter(isInGate), byCommands);
