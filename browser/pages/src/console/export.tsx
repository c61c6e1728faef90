import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, download, Notice, Screen, useLanguage } from '../common/index.js';
import { useSession } from './session.js';
import { useText } from './text/sales.js';

const KINDS = [
  'totals',
  'products',
  'sales',
  'top-ups',
  'withdrawals',
  'drawers',
  'journal',
  'hledger',
] as const;

/** Offers the CSV files of one business day, or of the whole event. */
export function ExportScreen({ day, label }: { day: string; label: string }): VNode {
  const t = useText();
  const language = useLanguage();
  const { api, back } = useSession();
  const [hasFailed, setFailed] = useState(false);

  /** A file comes in parts, and is saved only if all of them have arrived. */
  async function save(kind: (typeof KINDS)[number]): Promise<void> {
    const parts: string[] = [];
    for (let after: string | undefined; ;) {
      const reply = await api.query('export', { kind, day, language, after });
      setFailed(reply.kind !== 'ok');
      if (reply.kind !== 'ok') return;
      const { text, next, fileName, mediaType } = reply.value;
      parts.push(text);
      if (!next) return download(fileName, new Blob(parts), mediaType);
      after = next;
    }
  }

  const buttons = KINDS.map((kind) => (
    <Button key={kind} kind="secondary" icon="download" onClick={() => save(kind)}>
      {t[`export-${kind}`]}
    </Button>
  ));
  return (
    <Screen title={t.export} onBack={back} actions={buttons}>
      <p>{t.exportHelp(label)}</p>
      {hasFailed && <Notice kind="error">{t.exportFailed}</Notice>}
    </Screen>
  );
}
