import fc from "fast-check";

// Tests must not use the SSH agent of the user who runs them; a test that needs one starts it.
delete process.env.SSH_AUTH_SOCK;

// A property fails in every run or in none.
fc.configureGlobal({ seed: 1 });
