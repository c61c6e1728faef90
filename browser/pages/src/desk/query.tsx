import type { ComponentChildren, VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { Button, Notice, Screen, Spinner, useResume } from '../common/index.js';
import type { Reply } from './api.js';
import { useRefusalReason, useText } from './text.js';

export interface Query<T> {
  /** Undefined until the first response. */
  readonly reply: Reply<T> | undefined;
  readonly reload: () => Promise<void>;
}

/** Loads on mount and whenever the cashier returns to the page. Only the latest request counts. */
export function useQuery<T>(load: () => Promise<Reply<T>>): Query<T> {
  const [reply, setReply] = useState<Reply<T>>();
  const requests = useRef(0);
  async function reload(): Promise<void> {
    const request = ++requests.current;
    const next = await load();
    if (request === requests.current) setReply(next);
  }
  useResume(reload);
  return { reply, reload };
}

/** Stands in for a screen whose query is running or has failed. */
export function QueryScreen(props: {
  title: string;
  query: Query<unknown>;
  onBack?: () => void;
  onLogOut?: () => Promise<void>;
  children?: ComponentChildren;
}): VNode {
  const { title, query, onBack, onLogOut } = props;
  const t = useText();
  const reasons = useRefusalReason();
  const isUnauthorized = query.reply?.kind === 'unauthorized';
  const refusal = query.reply?.kind === 'refused' ? reasons[query.reply.code] : undefined;
  const actions = query.reply && (
    <>
      <Button onClick={query.reload}>{t.retry}</Button>
      {isUnauthorized && onLogOut && (
        <Button kind="quiet" onClick={onLogOut}>
          {t.logOut}
        </Button>
      )}
    </>
  );
  return (
    <Screen title={title} onBack={onBack} actions={actions}>
      {query.reply ? (
        <Notice kind="error">{isUnauthorized ? t.unauthorized : (refusal ?? t.unavailable)}</Notice>
      ) : (
        <Spinner />
      )}
      {props.children}
    </Screen>
  );
}
