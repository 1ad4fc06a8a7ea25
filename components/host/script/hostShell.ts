// dockernet 1.3.0 has documented this path, so the path stays. New code imports from shell/.
export * from "../../internal/shell/hostShell.ts";
