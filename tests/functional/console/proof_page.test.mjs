// The check of a proof in the page, on each screen.
process.env.CONSOLE_SCREENS ??= "two";
await import("../proof_page.test.mjs");
