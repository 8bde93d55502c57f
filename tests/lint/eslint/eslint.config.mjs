// The style of new scripts; tests/lint/check_javascript says which these are.

import js from "@eslint/js";

// A sentence of the node may be reworded at any time, so no script searches or compares one.
const SENTENCE = "/^(answering|detail|effect|headline|message|next|outlook|summary|text|title)$/";
const WORDS = "/[a-z]{3}[)]? | [(]?[a-z]{3}|^[;:] $/";
const SEARCH = "CallExpression[callee.property.name="
  + "/^(includes|(starts|ends)With|indexOf|split|(replace|match)(All)?|search|test|exec)$/]";
const MATCHES_OF_SENTENCES = [
  `Literal[regex.pattern=${WORDS}]`,
  `[callee.name=RegExp] :matches(Literal[value=${WORDS}], TemplateElement[value.raw=${WORDS}])`,
  `${SEARCH}[arguments.0.value=${WORDS}]`,
  `${SEARCH}[callee.object.property.name=${SENTENCE}][callee.object.object.name!=draft]`,
  `${SEARCH}[callee.property.name=/test|exec/][arguments.0.property.name=${SENTENCE}]`,
  `BinaryExpression[operator=/==/][right.value=${WORDS}]`,
].map((selector) => ({ selector, message: "Do not match a sentence: let the node send a field." }));

const WRITES_OF_TEXT = {
  selector: "AssignmentExpression[left.property.name=/^(textContent|innerText)$/]",
  message: "Use draw(), which knows what the browser has translated.",
};

export default [
  js.configs.recommended,
  {
    linterOptions: { noInlineConfig: true },
    rules: {
      "eqeqeq": "error",
      "max-len": ["error", { code: 100 }],
      "max-lines-per-function": ["error", { max: 60 }],
      "max-statements-per-line": "error",
      "no-nested-ternary": "error",
      "no-restricted-syntax": ["error", ...MATCHES_OF_SENTENCES, WRITES_OF_TEXT],
      "no-sequences": ["error", { allowInParentheses: false }],
      "no-undef": "off", // tsc knows the globals of a browser
      "no-var": "error",
      "one-var": ["error", "never"],
      "prefer-const": "error",
    },
  },
];
