// The ESLint configuration: the recommended rules, with the globals of each file's runtime. The
// page's modules end in .js, and the files for Node.js in .cjs or .mjs.
import js from "@eslint/js";
import globals from "globals";

export default [
	js.configs.recommended,
	{ rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error" } },
	{ files: ["**/*.js"], languageOptions: { globals: { ...globals.browser, ...globals.worker } } },
	{ files: ["**/*.cjs", "**/*.mjs"], languageOptions: { globals: globals.node } },
];
