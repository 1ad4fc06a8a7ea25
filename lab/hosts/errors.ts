import { UserError } from "../../components/internal/index.ts";

export class LabError extends UserError {}
