/**
 * The lessons in course order. Each lesson has a page in docs/course/ and a Pulumi program in
 * examples/.
 */
export const LESSONS = [
  "namespaces",
  "bridge",
  "links",
  "ports",
  "isolation",
  "counter",
  "overlay",
  "quorum",
  "swarm",
  "macvlan",
  "app",
] as const;
