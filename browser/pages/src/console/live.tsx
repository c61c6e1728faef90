import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Notice, Spinner, useFormat, useVisible } from '../common/index.js';
import { toJson } from '../common/http.js';
import { useObservable } from '../common/observable.js';
import type { ConsoleApi } from './api.js';
import type { Body, Queries } from './responses.js';
import { useText } from './text/frame.js';

/** A response that takes longer than this marks the figures on display as stale. */
const PATIENCE_MILLIS = 8000;
const RETRY_MILLIS = 3000;

export interface Live<T> {
  /** The last response, if there has been one. */
  readonly value?: T;
  readonly loadedMillis: number;
  readonly isStale: boolean;
}

/** Polls a query while the page is visible, with one request at a time. */
export function useLive<K extends keyof Queries>(
  api: ConsoleApi,
  operation: K,
  intervalMillis: number,
  body?: Body<K>,
): Live<Queries[K]> {
  const [live, setLive] = useState<Live<Queries[K]>>({ loadedMillis: 0, isStale: false });
  const isVisible = useVisible();
  const commands = useObservable(api.commands);

  useEffect(() => {
    if (!isVisible) return;
    let isCurrent = true;
    let timer: ReturnType<typeof setTimeout>;
    const markStale = (): void => setLive((old) => ({ ...old, isStale: true }));
    async function poll(): Promise<void> {
      timer = setTimeout(markStale, PATIENCE_MILLIS);
      const reply = await api.query(operation, body);
      if (!isCurrent) return;
      clearTimeout(timer);
      if (reply.kind !== 'ok') markStale();
      else setLive({ value: reply.value, loadedMillis: Date.now(), isStale: false });
      timer = setTimeout(() => void poll(), reply.kind === 'ok' ? intervalMillis : RETRY_MILLIS);
    }
    // The page may have been hidden for hours.
    if (live.value && Math.abs(Date.now() - live.loadedMillis) > intervalMillis + PATIENCE_MILLIS)
      markStale();
    void poll();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [api, operation, toJson(body ?? {}), isVisible, commands]);
  return live;
}

/** Shows a query's last response, and says so if that is no longer current. */
export function Loaded<T>(props: {
  live: Live<T>;
  children: (value: T) => ComponentChildren;
}): VNode {
  const { value, loadedMillis, isStale } = props.live;
  const t = useText();
  const format = useFormat();
  if (value === undefined)
    return isStale ? <Notice kind="warning">{t.unavailable}</Notice> : <Spinner />;
  return (
    <>
      {isStale && <Notice kind="warning">{t.stale(format.dateTime(loadedMillis))}</Notice>}
      {props.children(value)}
    </>
  );
}
