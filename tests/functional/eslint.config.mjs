// For scripts that scripts/older_scripts.txt does not list: see scripts/lint_scripts.py.
import js from "@eslint/js";
import globals from "globals";

export default [
    js.configs.recommended,
    {
        languageOptions: { globals: globals.node },
        linterOptions: { reportUnusedDisableDirectives: "error" },
        rules: {
            eqeqeq: "error",
            "no-var": "error",
            "prefer-const": "error",
            "require-atomic-updates": "error",
        },
    },
    { files: ["src/console/**/*.js"], languageOptions: { globals: globals.browser } },
];
