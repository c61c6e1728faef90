import {
  dataLinksOverrideProcessor,
  displayNameOverrideProcessor,
  type Field,
  type FieldConfigPropertyItem,
  FieldType,
  identityOverrideProcessor,
  numberOverrideProcessor,
  standardEditorsRegistry,
  standardFieldConfigEditorRegistry,
  standardTransformers,
  standardTransformersRegistry,
  stringOverrideProcessor,
  ThresholdsMode,
  type TransformerRegistryItem,
} from '@grafana/data';

/** Options need an editor to be registered, although nothing is edited here. */
const NoEditor = (): null => null;

/** The editors that the option builders of @grafana/ui look up. */
const EDITORS = ['boolean', 'number', 'radio', 'select', 'slider', 'stats-picker', 'text'];

const isNumeric = (field: Field) => field.type === FieldType.number;

/** A field option that applies to every field and takes its value as it is, unless told otherwise. */
export function fieldOption(
  path: string,
  details: Partial<FieldConfigPropertyItem> = {},
): FieldConfigPropertyItem {
  return {
    id: path,
    path,
    name: path,
    editor: NoEditor,
    override: NoEditor,
    process: identityOverrideProcessor,
    shouldApply: () => true,
    ...details,
  };
}

/** The defaults and field types are those of public/app/core/components/OptionsUI/registry.tsx. */
const standardFieldOptions = () => [
  fieldOption('unit', { process: stringOverrideProcessor }),
  ...['min', 'max', 'decimals'].map((path) =>
    fieldOption(path, { process: numberOverrideProcessor, shouldApply: isNumeric }),
  ),
  fieldOption('fieldMinMax', { shouldApply: isNumeric }),
  fieldOption('displayName', {
    process: displayNameOverrideProcessor,
    settings: { expandTemplateVars: true },
  }),
  fieldOption('color', { settings: { byValueSupport: true, preferThresholdsMode: true } }),
  fieldOption('noValue', { process: stringOverrideProcessor }),
  fieldOption('links', { process: dataLinksOverrideProcessor }),
  fieldOption('mappings', {
    defaultValue: [],
    shouldApply: (field) => field.type !== FieldType.time,
  }),
  fieldOption('thresholds', {
    defaultValue: {
      mode: ThresholdsMode.Absolute,
      steps: [
        { value: -Infinity, color: 'green' },
        { value: 80, color: 'red' },
      ],
    },
  }),
  fieldOption('filterable'),
];

function transformers(): TransformerRegistryItem[] {
  // A set, because one transformer is also exported under its deprecated name.
  return [...new Set(Object.values(standardTransformers))].map((transformation) => ({
    id: transformation.id,
    name: transformation.name,
    transformation: () => Promise.resolve(transformation),
    editor: NoEditor,
    imageDark: '',
    imageLight: '',
  }));
}

export function fillRegistries(): void {
  standardEditorsRegistry.setInit(() => EDITORS.map((id) => ({ id, name: id, editor: NoEditor })));
  standardFieldConfigEditorRegistry.setInit(standardFieldOptions);
  standardTransformersRegistry.setInit(transformers);
}
