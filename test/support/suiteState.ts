/**
 * What has happened in this process so far. The reporter writes it, because only a reporter hears
 * of failed hooks.
 */
export const suiteState = { failures: 0, isInterrupted: false };
