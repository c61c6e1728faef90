import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Button, Card, Notice, Screen, Spinner } from '../common/index.js';
import { requestLogin } from './api.js';
import { useLoginText } from './login-text.js';
import { type Login, loginOf } from './session.js';
import { useText } from './text.js';

/** Sets up a till from a `#login=` link. Nothing is stored unless the gateway accepts the code. */
export function LoginSetup(props: {
  code: string;
  /** Returns the address for which this device already takes payments, if any. */
  readCurrentStall: () => Promise<string | undefined>;
  onLogin: (login: Login) => Promise<void>;
  onCancel: () => void;
}): VNode {
  const { code, readCurrentStall, onLogin, onCancel } = props;
  const t = { ...useText(), ...useLoginText() };
  const [step, setStep] = useState<'asking' | 'unknown' | 'unavailable' | Login>('asking');

  async function ask(): Promise<void> {
    const reply = await requestLogin(code);
    if (reply.kind !== 'ok') {
      return setStep(reply.kind === 'unauthorized' ? 'unknown' : 'unavailable');
    }
    const login = loginOf(code, reply.value);
    const currentStall = await readCurrentStall();
    // Without a question, a neighbour's code would redirect this till's takings.
    if (currentStall !== undefined && currentStall !== login.stall.address) return setStep(login);
    await onLogin(login);
  }
  useEffect(() => void ask(), []);

  const withCancel = (action: VNode, label: string): VNode => (
    <>
      {action}
      <Button kind="quiet" onClick={onCancel}>
        {label}
      </Button>
    </>
  );
  switch (step) {
    case 'asking':
      return (
        <Screen title={t.loggingIn}>
          <Spinner />
        </Screen>
      );
    case 'unknown':
      return (
        <Screen title={t.unknownLogin} actions={<Button onClick={onCancel}>{t.done}</Button>}>
          <Notice kind="error">{t.unknownLoginHelp}</Notice>
        </Screen>
      );
    case 'unavailable':
      return (
        <Screen
          title={t.loggingIn}
          actions={withCancel(<Button onClick={ask}>{t.retry}</Button>, t.cancel)}
        >
          <Notice kind="error">{t.loginUnavailable}</Notice>
        </Screen>
      );
    default: {
      const confirm = <Button onClick={() => onLogin(step)}>{t.switchConfirm}</Button>;
      return (
        <Screen title={t.switchQuestion} actions={withCancel(confirm, t.switchCancel)}>
          <Card>
            <div class="party">
              <bdi class="party-name">{step.stall.name}</bdi>
              <bdi class="muted">{step.terminal.name}</bdi>
            </div>
          </Card>
          <Notice kind="warning">{t.switchHelp}</Notice>
          <p>{t.switchKeeps}</p>
        </Screen>
      );
    }
  }
}
