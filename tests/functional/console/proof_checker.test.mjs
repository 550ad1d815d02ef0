// The comparison of the page's checker with the program's, with enough rounds to meet each flaw.
// @slow
process.env.HOLDFAST_PROOF_ROUNDS ??= "800";
await import("../proof_checker.test.mjs");
