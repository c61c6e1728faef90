import type { FieldConfigEditorBuilder, PanelOptionsEditorBuilder } from '@grafana/data';
import { fieldOption } from '../runtime/registries';

/** Registers the default values of a panel's `options`. */
export function withDefaults<Options>(
  defaults: Partial<Options>,
): (builder: PanelOptionsEditorBuilder<Options>) => void {
  return (builder) => {
    for (const [path, defaultValue] of Object.entries(defaults)) {
      builder.addCustomEditor({ id: path, path, name: path, editor: () => null, defaultValue });
    }
  };
}

/** Registers `custom` field options with their default values. Grafana drops unregistered ones. */
export function addCustomOptions<Config>(
  builder: FieldConfigEditorBuilder<Config>,
  defaults: Record<string, unknown>,
): void {
  for (const [path, defaultValue] of Object.entries(defaults)) {
    builder.addCustomEditor(fieldOption(path, { defaultValue }));
  }
}
