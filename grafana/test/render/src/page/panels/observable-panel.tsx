import type { PanelProps } from '@grafana/data';
import { ErrorBoundary } from '@grafana/ui';
import type { ComponentType } from 'react';

/** Shows in the DOM which data a panel has rendered, and the error if rendering failed. */
export function observablePanel<Options>(
  Panel: ComponentType<PanelProps<Options>>,
): ComponentType<PanelProps<Options>> {
  return (props) => (
    <div className="panel-content" data-state={props.data.state}>
      <ErrorBoundary dependencies={[props.data]}>
        {({ error }) =>
          error ? <div className="panel-error">{error.message}</div> : <Panel {...props} />
        }
      </ErrorBoundary>
    </div>
  );
}
