import { FieldType, type PanelProps } from '@grafana/data';
import { useTheme2 } from '@grafana/ui';
import type { ReactNode } from 'react';

type Props = Pick<PanelProps, 'data' | 'fieldConfig'>;

/** Behaves like public/app/features/panel/components/PanelDataErrorView.tsx in Grafana. */
export function EmptyPanel(props: Props): ReactNode {
  const { colors, typography } = useTheme2();
  const style = { color: colors.text.secondary, fontSize: typography.size.lg };
  return (
    <div className="panel-message" style={style}>
      {message(props)}
    </div>
  );
}

function message({ data, fieldConfig }: Props): string {
  if (data.series.every((frame) => frame.length === 0)) {
    return fieldConfig.defaults.noValue ?? 'No data';
  }
  const types = data.series.flatMap((frame) => frame.fields.map((field) => field.type));
  const missing = [FieldType.number, FieldType.time].find((type) => !types.includes(type));
  return missing ? `Data is missing a ${missing} field` : 'Cannot visualize data';
}
