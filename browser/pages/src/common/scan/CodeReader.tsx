import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useObservable } from '../observable.js';
import { readPreference, writePreference } from '../storage/preferences.js';
import { useText } from '../text.js';
import { Button } from '../ui/Button.js';
import { Notice } from '../ui/feedback.js';
import { Icon } from '../ui/Icon.js';
import { useVisible } from '../visibility.js';
import { stopCamera, viewCamera, type Facing } from './camera.js';
import { hasCodeInputs, isAllowed, startNfc, useCodeInputs, type OnCode } from './code-inputs.js';
import { hasNfc, isReadingTags } from './nfc.js';
import { useControlText } from './text.js';
import './code-reader.css';

/** Opening a camera takes up to a second, so it stays open from one sale to the next. */
const LINGER_MILLIS = 60_000;

export interface CodeReaderProps {
  /** A code was typed or tapped, or has come into the picture. */
  onCode: OnCode;
  /** A code that was reported before, perhaps to an earlier screen, is still in the picture. */
  onStillPresented?: OnCode;
  onGone?: OnCode;
  /** A single row, for a screen that also shows a code. It does not ask for the camera unbidden. */
  compact?: boolean;
}

function Viewfinder(props: CodeReaderProps & { facing: Facing; onFailure: () => void }): VNode {
  const t = useText();
  const frame = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => {
    if (!frame.current) return;
    const leave = viewCamera(frame.current, props.facing, {
      onCode: (text) => latest.current.onCode(text),
      onStillPresented: (text) => latest.current.onStillPresented?.(text),
      onGone: (text) => latest.current.onGone?.(text),
      onFailure: () => latest.current.onFailure(),
    });
    return () => leave(props.compact ? LINGER_MILLIS : 0);
  }, [props.facing]);
  return <div ref={frame} class="viewfinder" role="img" aria-label={t.camera} />;
}

/** Reads codes from the camera, a scanner that types, and NFC tags. */
export function CodeReader(props: CodeReaderProps): VNode {
  const { compact = false } = props;
  const [t, controls] = [useText(), useControlText()];
  useCodeInputs(props.onCode);
  const isStaff = useObservable(hasCodeInputs);
  const isNfcOn = useObservable(isReadingTags);
  const visible = useVisible();
  const [facing, setFacing] = useState<Facing>(() =>
    isStaff && readPreference('cameraFacing') === 'user' ? 'user' : 'environment',
  );
  const [state, setState] = useState<'on' | 'off' | 'failed'>(() =>
    !compact || readPreference('camera') === 'on' ? 'on' : 'off',
  );
  useEffect(() => {
    if (state === 'on' || readPreference('camera') !== undefined) return;
    void isAllowed('camera').then((allowed) => allowed && turn('on'));
  }, []);

  function turn(next: 'on' | 'off'): void {
    writePreference('camera', next);
    setState(next);
    if (next === 'off') stopCamera();
  }

  function switchCamera(): void {
    const next = facing === 'user' ? 'environment' : 'user';
    writePreference('cameraFacing', next);
    setFacing(next);
  }

  // Insecure origins have no mediaDevices.
  const hasCamera = Boolean(navigator.mediaDevices);
  const isOn = hasCamera && state === 'on';
  return (
    <div class={compact ? 'code-reader code-reader-compact' : 'code-reader'}>
      {isOn && visible && (
        <Viewfinder {...props} facing={facing} onFailure={() => setState('failed')} />
      )}
      {compact ? (
        state === 'failed' && <p class="muted">{controls.noCamera}</p>
      ) : isOn ? (
        <p class="center muted">{t.aim}</p>
      ) : (
        <Notice>{hasCamera ? t.cameraFailed : t.cameraInsecure}</Notice>
      )}
      {isOn && isStaff && (
        <button
          class="icon-button"
          type="button"
          aria-label={controls.switchCamera}
          onClick={switchCamera}
        >
          <Icon name="cameraSwitch" />
        </button>
      )}
      {compact && isOn && (
        <button
          class="icon-button"
          type="button"
          aria-label={controls.cameraOff}
          onClick={() => turn('off')}
        >
          <Icon name="cameraOff" />
        </button>
      )}
      {compact && hasCamera && !isOn && (
        <Button kind="quiet" icon="camera" onClick={() => turn('on')}>
          {controls.useCamera}
        </Button>
      )}
      {isStaff && hasNfc && !isNfcOn && (
        <Button kind="quiet" onClick={startNfc}>
          {controls.useNfc}
        </Button>
      )}
    </div>
  );
}
