// Runs the cases in *.yml with `promtool test rules`, each against only the rules that it depends on.
// Usage: node check-rules.js [FILE]...
//
// promtool evaluates every loaded rule at every step of every case, and most cases need one alert of sixty. It gives the same
// results for the files as they are, at many times the cost.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

const here = import.meta.dirname;

/** Splits YAML before each list item that starts with the prefix, and returns the text before the first, and the items. */
function split(text, prefix) {
  const [head, ...items] = text.split(new RegExp(`^(?=${prefix})`, 'm'));
  return { head, items };
}

/** Leaves out the annotations unless the case compares some, because their templates are expanded at every step. */
function readGroups(file, testCase) {
  const yaml = readFileSync(file, 'utf8');
  const relevant = testCase.includes('exp_labels') ? yaml : yaml.replace(/^ {8}annotations:\n( {10}.*\n)+/gm, '');
  return split(relevant, '  - name: ').items.map((group) => {
    const { head, items } = split(group, '      - (?:record|alert): ');
    return { head, rules: items.map((text) => ({ text, name: text.match(/: (\S+)/)[1] })) };
  });
}

/** Returns the rules that a case or a rule names. A query of ALERTS that does not spell out its alerts may read any. */
function named(text, rules) {
  const code = text.replace(/^ *#.*/gm, '');
  const readsAnyAlert = /\bALERTS\b(?!\{alertname=~?"MeshPay\w+(\|MeshPay\w+)*")/.test(code);
  const words = new Set(code.match(/\w+(:\w+)*/g));
  return rules.filter((rule) => words.has(rule.name) || (readsAnyAlert && rule.text.startsWith('      - alert: ')));
}

/** Returns a rule file with the rules that a case needs, directly or through other rules, in their original order. */
function rulesFor(testCase, groups) {
  const rules = groups.flatMap((group) => group.rules);
  const needed = new Set(named(testCase, rules));
  for (const rule of needed) named(rule.text, rules).forEach((each) => needed.add(each));
  const kept = groups.flatMap((group) => {
    const texts = group.rules.filter((rule) => needed.has(rule)).map((rule) => rule.text);
    return texts.length === 0 ? [] : [group.head, ...texts];
  });
  return `groups:\n${kept.join('')}`;
}

const all = readdirSync(here).filter((name) => name.endsWith('.yml'));
const files = process.argv.length > 2 ? process.argv.slice(2) : all.map((name) => join(here, name));
const folder = mkdtempSync(join(tmpdir(), 'meshpay-rules-'));
try {
  const cases = files.flatMap((file) => {
    const { head, items } = split(readFileSync(file, 'utf8'), '  - name: ');
    if (items.length === 0 || head.includes('input_series')) throw new Error(`${file}: every case must start with "  - name: "`);
    const ruleFiles = head.match(/^rule_files:\n(  - .*\n)+/m)[0];
    return items.map((testCase, index) => {
      const groups = ruleFiles.match(/\S+\.yml/g).flatMap((path) => readGroups(join(dirname(file), path), testCase));
      const name = `${basename(file, '.yml')}-case-${index + 1}.yml`;
      writeFileSync(join(folder, `rules-${name}`), rulesFor(testCase, groups));
      writeFileSync(join(folder, name), head.replace(ruleFiles, `rule_files: [rules-${name}]\n`) + testCase);
      return name;
    });
  });
  const promtool = spawnSync('promtool', ['test', 'rules', ...cases], { cwd: folder, encoding: 'utf8' });
  if (promtool.error) throw promtool.error;
  process.stdout.write(promtool.stdout.replace(/^Unit Testing: .*\n +SUCCESS\n+/gm, ''));
  process.stderr.write(promtool.stderr);
  console.log(promtool.status === 0 ? `${cases.length} cases passed` : 'FAILED');
  process.exitCode = promtool.status ?? 1;
} finally {
  rmSync(folder, { recursive: true });
}
