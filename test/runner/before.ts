import fc from "fast-check";

// Tests must not use the developer's SSH agent. A test that needs an agent starts a separate one.
delete process.env.SSH_AUTH_SOCK;

// Use a fixed seed, so that property-based tests give the same result in every run.
fc.configureGlobal({ seed: 1 });
