export const indentedJson = (value: unknown): string => JSON.stringify(value, undefined, 2);
