import { formatAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, CodeReader, Notice, TextField, useCodeInputs } from '../common/index.js';
import { requestCard } from './api.js';
import { readCode } from './checkout.js';
import type { Search } from './search.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import type { TillModel } from './till-model.js';

const QUERY_CHARACTERS_MAX = 100;

/** Takes what a customer can tell about a payment, or the card or wallet that they show. */
export function SearchField(props: {
  model: TillModel;
  session: TillSession | undefined;
  search: Search | undefined;
  onSearch: (search: Search | undefined) => void;
}): VNode {
  const { model, session, search, onSearch } = props;
  const t = useText();
  const [isScanning, setScanning] = useState(false);
  const [problem, setProblem] = useState<'scanPayerHelp' | 'cardLookupFailed'>();
  useCodeInputs(find);

  async function find(text: string): Promise<void> {
    const code = readCode(text, model);
    let payers: readonly string[];
    if (code?.kind === 'card') {
      void model.noteCard(code.serial);
      const reply = session && (await requestCard(session.login.code, code.digits));
      if (reply?.kind !== 'ok') return setProblem('cardLookupFailed');
      payers = reply.value.addresses;
    } else if (code?.kind === 'address') payers = [formatAddress(code.address)];
    else if (code?.kind === 'request') payers = [formatAddress(code.request.payee)];
    else if (code?.kind === 'order') payers = [formatAddress(code.order.sender)];
    else return setProblem('scanPayerHelp');
    setProblem(undefined);
    setScanning(false);
    onSearch({ text: '', payers });
  }

  return (
    <>
      {search?.payers ? (
        <>
          <Notice>{t.scannedPayer}</Notice>
          <Button kind="quiet" onClick={() => onSearch(undefined)}>
            {t.showAll}
          </Button>
        </>
      ) : (
        <>
          <TextField
            label={t.search}
            hint={t.searchHint}
            compact
            verbatim
            maxLength={QUERY_CHARACTERS_MAX}
            value={search?.text ?? ''}
            onInput={(text) => onSearch(text === '' ? undefined : { text })}
          />
          {isScanning ? (
            <>
              <p class="muted">{t.scanPayerHelp}</p>
              <CodeReader compact onCode={find} onStillPresented={find} />
            </>
          ) : (
            <Button kind="quiet" icon="scan" onClick={() => setScanning(true)}>
              {t.scanPayer}
            </Button>
          )}
        </>
      )}
      {problem && <Notice kind="error">{t[problem]}</Notice>}
    </>
  );
}
