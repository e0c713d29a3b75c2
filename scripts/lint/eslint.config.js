// The ESLint configuration: the recommended rules, with the globals of each file's runtime. The
// page's modules end in .js, and the files for Node.js in .cjs or .mjs.
import js from "@eslint/js";
import globals from "globals";

export default [
	js.configs.recommended,
	{ rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error" } },
	{
		// These rules keep a statement readable in one pass, as STYLE.md asks.
		rules: {
			"no-cond-assign": ["error", "always"],
			"no-mixed-operators": ["error", { groups: [["&&", "||"]] }],
			"no-multi-assign": "error",
			"no-nested-ternary": "error",
			"no-return-assign": ["error", "always"],
			"no-sequences": ["error", { allowInParentheses: false }],
		},
	},
	{ files: ["**/*.js"], languageOptions: { globals: { ...globals.browser, ...globals.worker } } },
	{ files: ["**/*.cjs", "**/*.mjs"], languageOptions: { globals: globals.node } },
];
