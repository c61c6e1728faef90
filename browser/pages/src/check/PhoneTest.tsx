// The page /check, which tells whether the phone that opens it can be a wallet or a till.
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { version } from '../../../client/package.json';
import { useConnectionState } from '../common/connection.js';
import { Button, CodeReader, CopyButton, Notice, Screen } from '../common/index.js';
import { hasOfflineCopy, probeBrowser, probeStorage, type StorageResult } from './probes.js';
import { useText } from './text.js';

const OFFLINE_POLL_MILLIS = 500;
const OFFLINE_POLLS_MAX = 60;

const KINDS = {
  testing: 'info',
  browserOk: 'success',
  insecure: 'error',
  inApp: 'warning',
  storageKept: 'success',
  storageNew: 'info',
  storageFailed: 'error',
  offlineOk: 'success',
  offlineFailed: 'warning',
  cameraUntried: 'info',
  cameraOn: 'info',
  cameraOk: 'success',
  unreachable: 'error',
  connected: 'info',
  interrupted: 'info',
  reconnected: 'success',
} as const;
type Result = keyof typeof KINDS;

function useStorage(): Result {
  const [result, setResult] = useState<StorageResult>();
  useEffect(() => void probeStorage().then(setResult), []);
  return result ?? 'testing';
}

/** The first visit installs the copy, which takes a while. */
function useOfflineCopy(): Result {
  const [result, setResult] = useState<Result>('testing');
  useEffect(() => {
    let polls = 0;
    async function poll(): Promise<void> {
      if (await hasOfflineCopy()) {
        clearInterval(timer);
        setResult('offlineOk');
      } else if (++polls > OFFLINE_POLLS_MAX || !('serviceWorker' in navigator)) {
        setResult('offlineFailed');
      }
    }
    const timer = setInterval(() => void poll(), OFFLINE_POLL_MILLIS);
    return () => clearInterval(timer);
  }, []);
  return result;
}

function useReconnection(): Result {
  const state = useConnectionState();
  const [result, setResult] = useState<Result>('testing');
  useEffect(() => {
    if (state === 'connecting') return;
    setResult((old) => {
      const isFirst = old === 'testing' || old === 'unreachable';
      if (state === 'offline') return isFirst ? 'unreachable' : 'interrupted';
      return isFirst || old === 'connected' ? 'connected' : 'reconnected';
    });
  }, [state]);
  return result;
}

export function PhoneTest(): VNode {
  const t = useText();
  const [camera, setCamera] = useState<Result>('cameraUntried');
  const results = {
    browser: probeBrowser(),
    storage: useStorage(),
    offline: useOfflineCopy(),
    camera,
    connection: useReconnection(),
  };
  const summary = [
    `MeshPay ${version}`,
    navigator.userAgent,
    ...Object.entries(results).map(([name, result]) => `${name}: ${result}`),
  ].join('\n');
  const part = (name: keyof typeof results, control?: ComponentChildren): VNode => (
    <section class="stack" aria-label={t[name]}>
      <Notice kind={KINDS[results[name]]}>
        <strong>{t[name]}</strong>
        <p>{t[results[name]]}</p>
      </Notice>
      {control}
    </section>
  );
  return (
    <Screen title={t.title}>
      <p>{t.intro}</p>
      {part('browser')}
      {part('storage')}
      {part('offline')}
      {part(
        'camera',
        <>
          {camera === 'cameraUntried' && (
            <Button onClick={() => setCamera('cameraOn')}>{t.startCamera}</Button>
          )}
          {camera === 'cameraOn' && <CodeReader onCode={() => setCamera('cameraOk')} />}
        </>,
      )}
      {part('connection', <p>{t.rejoin}</p>)}
      <CopyButton text={summary} label={t.copy} />
    </Screen>
  );
}
