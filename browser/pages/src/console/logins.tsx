import type { VNode } from 'preact';
import { Screen } from '../common/index.js';
import { CommandForm } from './command.js';
import { Loaded, useLive } from './live.js';
import type { Login } from './responses.js';
import { useSession } from './session.js';
import { useText } from './text/frame.js';
import { Badge, OpensForm, Table } from './ui.js';

const POLL_MILLIS = 5000;

/** The organisers' logins, which come from site.toml and can be revoked here. */
export function LoginsScreen(): VNode {
  const t = useText();
  const { api, back } = useSession();
  const revoke = ({ id, name }: Login): VNode => (
    <CommandForm
      title={t.revoke}
      label={t.revoke}
      isDangerous
      command={{ operation: 'revoke-login', body: { id }, subject: name }}
    >
      <p>{t.revokeLoginHelp(name)}</p>
    </CommandForm>
  );
  return (
    <Screen title={t.logins} onBack={back}>
      <Loaded live={useLive(api, 'logins', POLL_MILLIS)}>
        {({ logins }) => (
          <div class="card">
            <Table
              isText
              columns={[t.who, t.access, '']}
              rowKeys={logins.map(({ id }) => id)}
              rows={logins.map((login) => [
                login.name,
                login.readOnly ? t.readOnly : t.fullAccess,
                login.revoked ? (
                  <Badge tone="info">{t.revoked}</Badge>
                ) : (
                  <OpensForm label={t.revoke} subject={login.name} screen={revoke(login)} />
                ),
              ])}
            />
          </div>
        )}
      </Loaded>
      <p class="muted small">{t.loginsHelp}</p>
    </Screen>
  );
}
