import shared from '../../../browser/eslint.config.js';

/** Reports what `tsc` would. A separate run would load Grafana's type declarations a second time. */
const typeErrors = {
  create: (context) => ({
    Program(node) {
      const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices;
      const file = esTreeNodeToTSNodeMap.get(node);
      for (const { start, code, messageText } of program.getSemanticDiagnostics(file)) {
        const message = `TS${code}: ${messageText.messageText ?? messageText}`;
        context.report({ loc: context.sourceCode.getLocFromIndex(start), message });
      }
    },
  }),
};

export default [
  ...shared,
  // The shared configuration ignores src/.
  { ignores: ['!src'] },
  {
    files: ['**/*.ts', '**/*.tsx'],
    plugins: { tsc: { rules: { 'type-errors': typeErrors } } },
    rules: { 'tsc/type-errors': 'error' },
  },
];
