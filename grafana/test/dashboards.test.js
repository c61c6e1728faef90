// Validates the dashboards against Grafana's schema, which is published as TypeScript types. Each
// file is compiled as an object literal, because only literals are checked for unknown fields.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import ts from "typescript";

const folder = join(import.meta.dirname, "../dashboards");
const files = readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]);
const sample = readFileSync(join(folder, "web.json"), "utf8");
const mistakes = [
  ["graphTooltip", "graphToolTip"],
  ["includeAll", "includeall"],
  ["gridPos", "gridPosition"],
  ["legendFormat", "legendformat"],
  ["fillOpacity", "fillOpacty"],
  ["displayMode", "displaymode"],
  ["palette-classic", "palette-clasic"],
  ["timeseries", "time-series"],
];
const mutants = mistakes.map(([right, wrong]) => [wrong, sample.replace(`"${right}"`, `"${wrong}"`)]);

const path = (name) => join(import.meta.dirname, `${name}.ts`);
const sources = new Map(
  [...files, ...mutants].map(([name, json]) => [
    path(name),
    `export const dashboard: import("./schema").Dashboard = ${json}`,
  ]),
);
const options = { strict: true, module: ts.ModuleKind.Preserve, lib: ["lib.es5.d.ts"], types: [] };
const host = ts.createCompilerHost(options);
host.readFile = (file) => sources.get(file) ?? ts.sys.readFile(file);
const program = ts.createProgram([...sources.keys()], options, host);

function errors(name) {
  const file = program.getSourceFile(path(name));
  return ts.formatDiagnostics([...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)], host);
}

test("every type of the schema resolves", () => assert.equal(errors("schema"), ""));
for (const [name] of files) {
  test(`${name} conforms to the schema`, () => assert.equal(errors(name), ""));
}
for (const [wrong] of mutants) {
  test(`the misspelling ${wrong} is rejected`, () => assert.match(errors(wrong), new RegExp(wrong)));
}
