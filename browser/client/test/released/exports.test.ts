// Programs that were written against a released client must keep compiling. docs/internals/releasing.md
// explains how to record a version.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';

const VERSIONS = fileURLToPath(new URL('.', import.meta.url));
const CLIENT = join(VERSIONS, '../..');

/** Programs implement or construct these, so they must not gain a required member. */
const INPUT_TYPES = /(WalletStore|Socket|Options)$/;

/** Returns one line for each export, public member, accepted number of arguments and literal. */
function describeExports(): Set<string> {
  const manifest = JSON.parse(readFileSync(join(CLIENT, 'package.json'), 'utf8')) as {
    exports: Record<string, string>;
  };
  const source = (built: string): string =>
    join(CLIENT, built.replace('dist', 'src').replace(/js$/, 'ts'));
  const program = ts.createProgram(Object.values(manifest.exports).map(source), {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2022,
    types: [],
  });
  const checker = program.getTypeChecker();
  const facts = new Set<string>();
  const isOptional = (member: ts.Symbol): boolean => (member.flags & ts.SymbolFlags.Optional) !== 0;

  function describe(name: string, type: ts.Type, depth: number): void {
    if (type.isUnion()) return type.types.forEach((each) => describe(name, each, depth));
    if (type.isStringLiteral()) facts.add(`${name} can be ${JSON.stringify(type.value)}`);
    if (!(type.flags & ts.TypeFlags.StructuredType)) {
      facts.add(`${name} is ${checker.typeToString(checker.getBaseTypeOfLiteralType(type))}`);
      return;
    }
    if (depth === 0) return;
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      if (signature.declaration && isHidden(signature.declaration)) continue;
      const parameters = signature.declaration?.parameters.filter(ts.isParameter) ?? [];
      const required = parameters.filter((each) => !checker.isOptionalParameter(each)).length;
      for (let count = required; count <= parameters.length; count++) {
        facts.add(`${name} takes ${count} arguments`);
      }
      signature.parameters.forEach((each, i) =>
        describe(`${name}(${i})`, checker.getTypeOfSymbol(each), 0),
      );
    }
    const members = type.getProperties().filter(isPublic);
    for (const member of members) {
      facts.add(`${name}.${member.name} exists`);
      if (isOptional(member)) facts.add(`${name}.${member.name} is optional`);
      describe(`${name}.${member.name}`, checker.getTypeOfSymbol(member), depth - 1);
    }
    if (INPUT_TYPES.test(name) && !type.isClass() && depth === 2) {
      const required = members.filter((each) => !isOptional(each)).map((each) => each.name);
      facts.add(`${name} requires only [${required.sort().join(' ')}]`);
    }
  }

  for (const [entry, built] of Object.entries(manifest.exports)) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(source(built))!)!;
    for (const exported of checker.getExportsOfModule(module)) {
      const isAlias = exported.flags & ts.SymbolFlags.Alias;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
      const name = `${entry} ${exported.name}`;
      facts.add(`${name} exists`);
      if (symbol.flags & ts.SymbolFlags.Value) describe(name, checker.getTypeOfSymbol(symbol), 2);
      if (symbol.flags & ts.SymbolFlags.Type) {
        describe(name, checker.getDeclaredTypeOfSymbol(symbol), 2);
      }
    }
  }
  return facts;
}

/** Excludes private members, those marked as internal, and those of the standard library. */
function isPublic(member: ts.Symbol): boolean {
  const [declaration] = member.declarations ?? [];
  return (
    declaration !== undefined &&
    !declaration.getSourceFile().fileName.includes('node_modules') &&
    !member.name.startsWith('#') &&
    !member.getJsDocTags().some(({ name }) => name === 'internal') &&
    !isHidden(declaration)
  );
}

function isHidden(declaration: ts.Declaration): boolean {
  const flags = ts.getCombinedModifierFlags(declaration);
  return (flags & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

test('everything that a released client exported is still there', () => {
  const facts = describeExports();
  const recorded = process.env.MESHPAY_RECORD;
  if (recorded) {
    mkdirSync(join(VERSIONS, recorded), { recursive: true });
    writeFileSync(join(VERSIONS, recorded, 'exports.txt'), [...facts].sort().join('\n') + '\n');
  }
  const versions = readdirSync(VERSIONS).filter((name) => !name.endsWith('.ts'));
  expect(versions).not.toEqual([]);
  for (const version of versions) {
    const released = readFileSync(join(VERSIONS, version, 'exports.txt'), 'utf8').trim();
    expect(released.split('\n').filter((fact) => !facts.has(fact))).toEqual([]);
  }
});
