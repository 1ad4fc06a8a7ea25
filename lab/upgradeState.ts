// Scripts written for 21b81e5 pipe a state of the first release through this. The components take
// such a state as it is.
process.stdin.pipe(process.stdout);
