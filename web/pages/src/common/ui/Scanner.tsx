import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useVisible } from '../visibility.js';
import { useText } from '../text.js';
import { Button } from './Button.js';
import { Notice } from './feedback.js';
import { TextField } from './fields.js';
import { Icon } from './Icon.js';

const FRAME_INTERVAL_MILLIS = 120;
const REPEAT_INTERVAL_MILLIS = 3000;
const PASTED_CHARACTERS_MAX = 2000;

type OnScan = (text: string) => unknown;

const loadReader = () => import('./qr-reader.js');

/** Shows the rear camera and reports the codes it sees, until it is unmounted. */
function Camera({ onScan, onFailure }: { onScan: OnScan; onFailure: () => void }): VNode {
  const t = useText();
  const video = useRef<HTMLVideoElement>(null);
  const report = useRef(onScan);
  report.current = onScan;

  useEffect(() => {
    let stopped = false;
    let stream: MediaStream | undefined;
    const release = (): void => stream?.getTracks().forEach((track) => track.stop());

    async function scan(element: HTMLVideoElement): Promise<void> {
      const { readFrame } = await loadReader();
      if (stopped) return;
      stream = await navigator.mediaDevices.getUserMedia({
        video: { facingMode: 'environment', width: { ideal: 1280 } },
      });
      if (stopped) return;
      element.srcObject = stream;
      await element.play();
      let last = { text: '', millis: 0 };
      while (!stopped) {
        const text = readFrame(element);
        const millis = performance.now();
        if (text && (text !== last.text || millis - last.millis > REPEAT_INTERVAL_MILLIS)) {
          last = { text, millis };
          report.current(text);
        }
        await new Promise((resolve) => setTimeout(resolve, FRAME_INTERVAL_MILLIS));
      }
    }

    if (video.current) {
      scan(video.current)
        .catch(() => stopped || onFailure())
        .finally(release);
    }
    return () => {
      stopped = true;
      release();
    };
  }, []);

  return (
    <>
      <div class="viewfinder">
        <video ref={video} muted playsInline aria-label={t.camera} />
      </div>
      <p class="center muted">{t.aim}</p>
    </>
  );
}

/** Reads a code from the camera, from a photo or from pasted text. */
export function Scanner(props: { onScan: OnScan; pasteLabel?: string }): VNode {
  const { pasteLabel } = props;
  const t = useText();
  const visible = useVisible();
  const [cameraFailed, setCameraFailed] = useState(false);
  const [photo, setPhoto] = useState<'reading' | 'photoUnreadable' | 'readerFailed'>();
  const [pasted, setPasted] = useState('');

  // A frame or photo can be decoded after the screen has changed, and must not replace the next one.
  const isShown = useRef(true);
  useLayoutEffect(() => () => void (isShown.current = false), []);
  const onScan: OnScan = (text) => isShown.current && props.onScan(text);

  async function readPhoto(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;
    setPhoto('reading');
    const reader = await loadReader().catch(() => undefined);
    const text = await reader?.readPhoto(file);
    // Choosing the same file again must raise another change event.
    input.value = '';
    setPhoto(text ? undefined : reader ? 'photoUnreadable' : 'readerFailed');
    if (text) onScan(text);
  }

  function submit(event: Event): void {
    event.preventDefault();
    if (pasted.trim()) onScan(pasted.trim());
  }

  // Insecure origins have no mediaDevices. Hiding the page releases the camera.
  const hasCamera = Boolean(navigator.mediaDevices);
  return (
    <div class="stack">
      {!hasCamera || cameraFailed ? (
        <Notice>{hasCamera ? t.cameraFailed : t.cameraInsecure}</Notice>
      ) : (
        visible && <Camera onScan={onScan} onFailure={() => setCameraFailed(true)} />
      )}
      <label class="button button-secondary file-button">
        {photo === 'reading' ? <span class="spinner" /> : <Icon name="camera" />}
        <span>{t.photo}</span>
        <input
          type="file"
          accept="image/*"
          onChange={(event) => void readPhoto(event.currentTarget)}
        />
      </label>
      {photo && photo !== 'reading' && <Notice kind="error">{t[photo]}</Notice>}
      <form class="stack" onSubmit={submit}>
        <TextField
          label={pasteLabel ?? t.paste}
          value={pasted}
          onInput={setPasted}
          maxLength={PASTED_CHARACTERS_MAX}
          verbatim
        />
        {pasted.trim() && <Button submit>{t.continue}</Button>}
      </form>
    </div>
  );
}
