// Checks of numeric arguments. Each error message begins with the argument's name.

/** For a number that a shell calculates with, or that an engine takes as an integer. */
export function wholeNumberProblem(
  name: string,
  value: number | undefined,
  least = 0,
): string | undefined {
  if (value === undefined || (Number.isSafeInteger(value) && value >= least)) return undefined;
  return `${name}: expected a whole number, ${least} or more, got ${value}`;
}

/** For a number that may have a fraction. */
export function amountProblem(name: string, value: number | undefined): string | undefined {
  if (value === undefined || (value >= 0 && value <= Number.MAX_SAFE_INTEGER)) return undefined;
  return `${name}: expected a finite number, 0 or more, got ${value}`;
}

export const isPort = (value: number): boolean =>
  Number.isInteger(value) && value >= 1 && value <= 65_535;

export const portProblem = (name: string, value: number): string | undefined =>
  isPort(value) ? undefined : `${name}: expected 1 to 65535, got ${value}`;
