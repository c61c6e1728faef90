import { type Committee, InputError, type ReadKey, equalBytes, parseLink } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import {
  Button,
  Card,
  Notice,
  Party,
  Scanner,
  Screen,
  defineText,
  openLink,
  useLink,
  useSite,
} from '../common/index.js';
import { useLoginText } from './login-text.js';
import { useText } from './text.js';

/** What an "Add a terminal" code holds. A sticker, or a code of an older page, has no read key. */
export interface WatchCode {
  readonly address: Uint8Array;
  readonly readKey?: ReadKey | undefined;
}

const useReadKeyText = defineText(
  {
    noReadKey: 'This code cannot show the stall’s payments. Scan a new code under Add a terminal.',
    otherStall:
      'This is not the code of this stall. Scan the code under Add a terminal on its till.',
    renew: 'Scan the stall’s code again',
    renewHelp:
      'This site now keeps payments private, so this terminal needs a new code. Its sales are kept.',
    renewConfirm: 'Continue with this code',
  },
  {
    noReadKey:
      'Mit diesem Code sind die Zahlungen des Stands nicht sichtbar. Scannen Sie einen neuen Code unter „Terminal hinzufügen“.',
    otherStall:
      'Das ist nicht der Code dieses Stands. Scannen Sie an seiner Kasse den Code unter „Terminal hinzufügen“.',
    renew: 'Code des Stands erneut scannen',
    renewHelp:
      'Zahlungen sind hier jetzt privat, daher braucht dieses Terminal einen neuen Code. Seine Verkäufe bleiben erhalten.',
    renewConfirm: 'Mit diesem Code fortfahren',
  },
);

/** The welcome screen's way to a watch-only terminal, by button or by a `#watch=` link. */
export function WatchOffer({ onAccept }: { onAccept: () => void }): VNode {
  const t = useText();
  const [link] = useLink();
  useEffect(() => {
    if (link?.startsWith('watch=')) onAccept();
  }, [link]);
  return (
    <Button kind="quiet" onClick={onAccept}>
      {t.watchOffer}
    </Button>
  );
}

export function WatchSetup(props: {
  onConfirm: (code: WatchCode) => Promise<void>;
  onBack: () => void;
}): VNode {
  const t = useText();
  const { noReadKey } = useReadKeyText();
  const { scanLogin } = useLoginText();
  const { committee, privateReads } = useSite();
  const [link, clearLink] = useLink();
  const code = link === undefined ? undefined : codeOf(link, committee);
  const back = (): void => {
    clearLink();
    props.onBack();
  };

  if (code === undefined || (privateReads && code.readKey === undefined)) {
    return (
      <Screen title={t.watchOffer} onBack={back}>
        <p>{t.watchScan}</p>
        <p>{scanLogin}</p>
        {link !== undefined && <Notice kind="error">{code ? noReadKey : t.watchInvalid}</Notice>}
        <Scanner onScan={openLink} />
      </Screen>
    );
  }
  const confirm = async (): Promise<void> => {
    await props.onConfirm(code);
    clearLink();
  };
  return (
    <Screen
      title={t.watchQuestion}
      onBack={back}
      actions={<Button onClick={confirm}>{t.watchConfirm}</Button>}
    >
      <Card>
        <Party address={code.address} />
      </Card>
      <p>{t.watchHelp}</p>
    </Screen>
  );
}

/** Asks a terminal without a read key for a new code. Only a code of the same stall counts. */
export function WatchRenewal(props: {
  stall: Uint8Array;
  onRenew: (code: WatchCode) => Promise<void>;
  onStopWatching: () => Promise<void>;
}): VNode {
  const t = { ...useText(), ...useReadKeyText() };
  const { committee } = useSite();
  const [link, clearLink] = useLink();
  const scanned = link === undefined ? undefined : codeOf(link, committee);
  const code = scanned && equalBytes(scanned.address, props.stall) ? scanned : undefined;

  if (code?.readKey === undefined) {
    const leave = async (): Promise<void> => {
      clearLink();
      await props.onStopWatching();
    };
    return (
      <Screen title={t.renew}>
        <p>{t.renewHelp}</p>
        <p>{t.watchScan}</p>
        {link !== undefined && <Notice kind="error">{code ? t.noReadKey : t.otherStall}</Notice>}
        <Scanner onScan={openLink} />
        <Button kind="quiet" onClick={leave}>
          {t.stopWatching}
        </Button>
      </Screen>
    );
  }
  // The till clears the link, because it is that of its own stall.
  const renew = <Button onClick={() => props.onRenew(code)}>{t.renewConfirm}</Button>;
  return (
    <Screen title={t.watchQuestion} actions={renew}>
      <Card>
        <Party address={code.address} />
      </Card>
    </Screen>
  );
}

/** Returns the address in a watch link or on a sticker. */
export function stallOf(text: string, committee: Committee): Uint8Array | undefined {
  return codeOf(text, committee)?.address;
}

function codeOf(text: string, committee: Committee): WatchCode | undefined {
  try {
    const link = parseLink(text, committee);
    return link.kind === 'watch' || link.kind === 'address' ? link : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
