// The settings with which scripts/lint runs ESLint.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  { ignores: ["**/target/"] },
  js.configs.recommended,
  { rules: { "no-unused-vars": ["error", { ignoreRestSiblings: true }] } },
  { files: ["server/**/*.js"], languageOptions: { globals: globals.browser } },
  { files: ["scripts/*js"], languageOptions: { globals: globals.node } },
];
