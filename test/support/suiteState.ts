/**
 * The number of failures so far in this test process, and whether the run was interrupted. The
 * Mocha reporter updates these values, because only a reporter is notified of failed hooks.
 */
export const suiteState = { failures: 0, isInterrupted: false };
