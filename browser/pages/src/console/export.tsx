import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, download, Notice, Screen, useLanguage } from '../common/index.js';
import { Workbook } from '../common/workbook.js';
import { useSession } from './session.js';
import { useText } from './text/sales.js';
import { Choice } from './ui.js';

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
const FORMATS = ['xlsx', 'csv'] as const;

/** Offers the files of one business day, or of the whole event. */
export function ExportScreen({ day, label }: { day: string; label: string }): VNode {
  const t = useText();
  const language = useLanguage();
  const { api, back } = useSession();
  const [hasFailed, setFailed] = useState(false);
  const [format, setFormat] = useState<(typeof FORMATS)[number]>('xlsx');

  /** A file comes in parts, and is saved only if all of them have arrived. */
  async function save(kind: (typeof KINDS)[number]): Promise<void> {
    const parts: string[] = [];
    const workbook = new Workbook();
    for (let after: string | undefined; ;) {
      const reply = await api.query('export', {
        kind,
        day,
        language,
        cells: format === 'xlsx',
        after,
      });
      setFailed(reply.kind !== 'ok');
      if (reply.kind !== 'ok') return;
      const { text, cells, next, fileName, mediaType } = reply.value;
      if (cells) workbook.add(cells);
      else parts.push(text);
      if (!next)
        return cells ? workbook.save(fileName) : download(fileName, new Blob(parts), mediaType);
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
      <Choice
        label={t.fileFormat}
        options={FORMATS}
        names={t}
        value={format}
        onChange={setFormat}
      />
      {hasFailed && <Notice kind="error">{t.exportFailed}</Notice>}
    </Screen>
  );
}
