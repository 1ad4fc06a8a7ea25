import { STORIES } from "../../support/interruptions/stories.ts";
import { sweep } from "../../support/interruptions/sweep.ts";

sweep(STORIES.firstUp);
