// Copies stdin to stdout unchanged. Scripts written for commit 21b81e5 pipe a Pulumi state of the
// first release through this program to upgrade the state. The components accept such a state
// without conversion, so the program exists only to keep those scripts working.
process.stdin.pipe(process.stdout);
