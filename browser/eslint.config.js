import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import typescript from 'typescript-eslint';

/** Reports an import that leads back to its own file. Imports of types count too. */
const noImportCycle = {
  create(context) {
    const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices;
    const checker = program.getTypeChecker();
    const target = ({ moduleSpecifier }) =>
      moduleSpecifier?.text.startsWith('.')
        ? checker.getSymbolAtLocation(moduleSpecifier)?.valueDeclaration
        : undefined;
    const check = (node) => {
      const statement = esTreeNodeToTSNodeMap.get(node);
      // Iterating over a set also visits the elements that are added meanwhile.
      const reached = new Set([target(statement)]);
      for (const file of reached) file?.statements?.forEach((each) => reached.add(target(each)));
      if (reached.has(statement.getSourceFile())) {
        context.report({ node, message: 'This import leads back to this file.' });
      }
    };
    return { 'ImportDeclaration, ExportAllDeclaration, ExportNamedDeclaration': check };
  },
};

const ignores = ['target', 'client/dist', 'src', 'pages/src/common/contract.ts'];

export default defineConfig({ ignores }, js.configs.recommended, {
  files: ['**/*.ts', '**/*.tsx'],
  extends: [typescript.configs.recommendedTypeChecked],
  languageOptions: { parserOptions: { projectService: true } },
  plugins: { meshpay: { rules: { 'no-import-cycle': noImportCycle } } },
  rules: {
    'meshpay/no-import-cycle': 'error',
    '@typescript-eslint/explicit-module-boundary-types': 'error',
    '@typescript-eslint/switch-exhaustiveness-check': [
      'error',
      { considerDefaultExhaustiveForUnions: true },
    ],
    // Users' text must stay text.
    'no-restricted-syntax': [
      'error',
      "JSXAttribute[name.name='dangerouslySetInnerHTML']",
      "MemberExpression[property.name='innerHTML']",
    ],
  },
});
