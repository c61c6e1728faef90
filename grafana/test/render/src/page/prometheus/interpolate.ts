import type { ScopedVars } from '@grafana/data';
import { sceneGraph, type SceneObject } from '@grafana/scenes';
import type { Macros } from './intervals';

/** Replaces the macros, and the variables of the panel or variable that made a request. */
export function interpolate(text: string, scope: ScopedVars | undefined, macros: Macros): string {
  const origin = (scope?.__sceneObject?.value as object).valueOf() as SceneObject;
  const values = Object.entries(macros).map(([name, value]) => [name, { value }] as const);
  return sceneGraph.interpolate(origin, text, Object.fromEntries(values), formatValue);
}

/**
 * Behaves like packages/grafana-prometheus/src/escaping.ts: a variable that can have several values
 * becomes a regular expression, even while it has only one.
 */
function formatValue(value: unknown, variable: { multi?: boolean; includeAll?: boolean }): string {
  if (!variable.multi && !variable.includeAll) return escapeString(String(value));
  const patterns = [value].flat().map((each) => escapeString(escapeRegex(String(each))));
  return patterns.length === 1 ? patterns.join() : `(${patterns.join('|')})`;
}

const escapeString = (text: string) => text.replaceAll('\\', '\\\\');
const escapeRegex = (text: string) => text.replace(/[\\^$.|?*+()[\]{}]/g, '\\$&');
