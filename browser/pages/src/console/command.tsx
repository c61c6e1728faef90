// Every change goes through these two screens, which store it, send it and show its outcome.
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Button, Notice, Outcome, Screen, Spinner } from '../common/index.js';
import type { Reply } from './api.js';
import { ImportProgress } from './import-progress.js';
import type { Command, StoredCommand } from './outbox.js';
import { RETAINED_RESULTS, resultView } from './results.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useActionName, useRefusalReason, useText } from './text/frame.js';
import { ServerMessage } from './ui.js';

interface FormProps {
  title: string;
  /** Undefined while the form is incomplete. */
  command: Command | undefined;
  /** The label of the button that sends the command. */
  label?: string;
  isDangerous?: boolean;
  /** Adds a step that shows this summary of the form before anything is sent. */
  review?: ComponentChildren;
  /** The screen that follows a success. */
  next?: (result: unknown) => VNode;
  children: ComponentChildren;
}

/** A form or a question that ends in a command. After a refusal, the entries are still there. */
export function CommandForm(props: FormProps): VNode {
  const { title, command, review } = props;
  const t = useText();
  const { outbox, open, back } = useSession();
  const [isReviewing, setReviewing] = useState(false);
  const [sent, setSent] = useState<{ stored: StoredCommand; isEarlier: boolean }>();

  function close(reply: Reply<unknown>): void {
    if (reply.kind === 'refused' || sent?.isEarlier) {
      setSent(undefined);
      return setReviewing(false);
    }
    back();
    if (reply.kind === 'ok' && props.next) open(props.next(reply.value));
  }

  if (sent) {
    return (
      <CommandScreen command={sent.stored} isRepeat={sent.isEarlier} onClose={close}>
        {sent.isEarlier && <Notice kind="warning">{t.earlierRequest}</Notice>}
      </CommandScreen>
    );
  }
  const action =
    review && !isReviewing ? (
      <Button disabled={!command} onClick={() => setReviewing(true)}>
        {t.continue}
      </Button>
    ) : (
      <Button
        kind={props.isDangerous ? 'danger' : 'primary'}
        disabled={!command}
        onClick={() => command && outbox.add(command).then(setSent)}
      >
        {props.label ?? t.confirm}
      </Button>
    );
  return (
    <Screen
      title={isReviewing ? t.review : title}
      onBack={isReviewing ? () => setReviewing(false) : back}
      actions={action}
    >
      {isReviewing ? review : props.children}
    </Screen>
  );
}

/** Sends a stored command. `isRepeat` means that it may have been sent before. */
export function CommandScreen(props: {
  command: StoredCommand;
  isRepeat: boolean;
  onClose: (reply: Reply<unknown>) => void;
  children?: ComponentChildren;
}): VNode {
  const { command } = props;
  const t = useText();
  const name = useActionName()[command.operation];
  const reasons = useRefusalReason();
  const { money } = useFigures();
  const { api, outbox } = useSession();
  const [reply, setReply] = useState<Reply<unknown>>();
  const [isRepeat, setRepeat] = useState(props.isRepeat);
  const isShown = useRef(true);
  const Result = resultView(command.operation);

  async function send(): Promise<void> {
    const next = await api.command(command.operation, { ...command.body, key: command.key });
    // An outcome that nobody sees leaves the command unfinished, so that a banner still offers it.
    if (!isShown.current) return;
    // A result that must be seen, such as a login code, stays retrievable until it is dismissed.
    const isRetained = RETAINED_RESULTS.includes(command.operation);
    if (next.kind === 'refused' || (next.kind === 'ok' && !isRetained))
      await outbox.remove(command);
    if (next.kind === 'unknown') setRepeat(true);
    setReply(next);
  }
  useEffect(() => {
    void send();
    return () => void (isShown.current = false);
  }, []);

  async function close(): Promise<void> {
    if (reply?.kind === 'ok') await outbox.remove(command);
    props.onClose(reply ?? { kind: 'unknown' });
  }

  const summary = (
    <p class="center muted no-print">
      {[name, command.subject, command.units !== undefined && money(command.units)]
        .filter(Boolean)
        .join(' · ')}
    </p>
  );
  const screen = (title: string, actions: ComponentChildren, content: ComponentChildren): VNode => (
    <Screen title={title} onBack={() => void close()} actions={actions}>
      {props.children}
      {summary}
      {content}
    </Screen>
  );
  const closeButton = (label: string, kind?: 'quiet'): VNode => (
    <Button kind={kind} onClick={close}>
      {label}
    </Button>
  );

  switch (reply?.kind) {
    case undefined:
      return screen(t.sending, closeButton(t.later, 'quiet'), [
        <Spinner />,
        command.operation === 'import-statement' && <ImportProgress isOwn />,
      ]);
    case 'unknown':
      return screen(
        t.unknown,
        [<Button onClick={send}>{t.repeatNow}</Button>, closeButton(t.later, 'quiet')],
        <Outcome kind="unknown">
          <p>{t.unknownHelp}</p>
          {['pay-cash', 'pay-withdrawal'].includes(command.operation) && (
            <strong>{t.keepCash}</strong>
          )}
        </Outcome>,
      );
    case 'refused':
      return screen(
        t.refused,
        closeButton(t.back),
        <Outcome kind="error">
          <p>{lookUp(reasons, reply.code) ?? <ServerMessage text={reply.message} />}</p>
          {reply.code === 'BOOKING_MISMATCH' && (
            <p>
              <ServerMessage text={reply.message} />
            </p>
          )}
          <p>{isRepeat ? t.earlierAttempt : t.nothingChanged}</p>
        </Outcome>,
      );
    case 'ok':
      return screen(
        t.result,
        closeButton(t.done),
        Result ? (
          <Result value={reply.value} command={command} />
        ) : (
          <Outcome kind="success" title={t.saved} />
        ),
      );
  }
}
