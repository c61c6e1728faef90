import { formatIban } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatTypedAmount } from '../common/amounts.js';
import { Facts, TextField, useLocale, useSite } from '../common/index.js';
import { CommandForm } from './command.js';
import type { Command } from './outbox.js';
import { usePayee } from './payee.js';
import type { Stall, StallSettings } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useText } from './text/stalls.js';
import { NumberField, parseNumber, readIban } from './ui.js';

/** A percentage with two decimals is a number of basis points. */
const FEE_DECIMALS = 2;
const FEE_MAX = 10_000n;
const PAYEE = ['payeeName', 'iban'];
/** In whole units of the currency, as in site.toml. */
const REFUND_LIMIT_DEFAULT = 50n;
const RETURN_LIMIT_DEFAULT = 200n;
const newStall = (decimals: number): StallSettings => ({
  name: '',
  feeBasisPoints: 0,
  payeeName: '',
  iban: '',
  refundLimitUnits: REFUND_LIMIT_DEFAULT * 10n ** BigInt(decimals),
  returnLimitUnits: RETURN_LIMIT_DEFAULT * 10n ** BigInt(decimals),
  town: '',
});

/** An edit sends only what was changed, so that it does not undo another organiser's. */
function toCommand(settings: StallSettings, stall?: Stall): Command {
  if (!stall) return { operation: 'add-stall', body: settings, subject: settings.name };
  const isChanged = (name: string): boolean =>
    settings[name as keyof StallSettings] !== stall[name as keyof StallSettings];
  // The account holder and the IBAN go together, so that they replace a pending payee as a whole.
  const changes = Object.entries(settings).filter(([name]) =>
    PAYEE.includes(name) ? PAYEE.some(isChanged) : isChanged(name),
  );
  return {
    operation: 'edit-stall',
    body: { stallId: stall.id, ...Object.fromEntries(changes) },
    subject: settings.name,
  };
}

/** Adds a stall, or edits the given one. */
export function StallForm({
  stall,
  next,
}: {
  stall?: Stall;
  next?: (added: unknown) => VNode;
}): VNode {
  const t = useText();
  const locale = useLocale();
  const { needsTown } = useSite();
  const { money, percent } = useFigures();
  const describePayee = usePayee();
  const { decimals } = useSession().token;
  const initial = stall ?? newStall(decimals);
  const [typed, setTyped] = useState({
    name: initial.name,
    fee: formatTypedAmount(BigInt(initial.feeBasisPoints), FEE_DECIMALS, locale),
    payeeName: initial.payeeName,
    iban: formatIban(initial.iban),
    refundLimit: formatTypedAmount(initial.refundLimitUnits, decimals, locale),
    returnLimit: formatTypedAmount(initial.returnLimitUnits, decimals, locale),
    town: initial.town,
  });
  const field = (name: keyof typeof typed) => ({
    label: t[name],
    value: typed[name],
    onInput: (value: string) => setTyped((old) => ({ ...old, [name]: value })),
  });

  const [name, payeeName] = [typed.name.trim(), typed.payeeName.trim()];
  const fee = parseNumber(typed.fee, FEE_DECIMALS);
  const iban = readIban(typed.iban);
  const refundLimitUnits = parseNumber(typed.refundLimit, decimals);
  const returnLimitUnits = parseNumber(typed.returnLimit, decimals);
  const errors = {
    fee: fee !== undefined && fee > FEE_MAX ? t.feeTooHigh : undefined,
    iban: iban === undefined ? t.invalidIban : undefined,
    payeeName: iban && !payeeName ? t.payeeMissing : undefined,
  };
  const isValid = name !== '' && !errors.fee && !errors.payeeName;
  const settings =
    isValid &&
    fee !== undefined &&
    iban !== undefined &&
    refundLimitUnits !== undefined &&
    returnLimitUnits !== undefined
      ? {
          name,
          feeBasisPoints: Number(fee),
          payeeName,
          iban,
          refundLimitUnits,
          returnLimitUnits,
          town: typed.town.trim(),
        }
      : undefined;

  const review = (
    <Facts
      rows={[
        [t.name, name],
        [t.fee, percent(Number(fee ?? 0))],
        [t.payout, describePayee({ payeeName, iban: iban ?? '' })],
        [t.refundLimit, money(refundLimitUnits ?? 0n)],
        [t.returnLimit, money(returnLimitUnits ?? 0n)],
      ]}
    />
  );
  return (
    <CommandForm
      title={stall ? t.editStall : t.addStall}
      command={settings && toCommand(settings, stall)}
      review={review}
      next={next}
    >
      <TextField {...field('name')} hint={t.nameHint} maxLength={64} />
      <NumberField {...field('fee')} hint={t.feeHint} error={errors.fee} decimals={FEE_DECIMALS} />
      <TextField {...field('iban')} hint={t.ibanHint} error={errors.iban} maxLength={50} verbatim />
      <TextField {...field('payeeName')} error={errors.payeeName} maxLength={70} />
      {needsTown && iban && <TextField {...field('town')} hint={t.townHint} maxLength={39} />}
      <NumberField {...field('refundLimit')} hint={t.refundLimitHint} />
      <NumberField {...field('returnLimit')} hint={t.returnLimitHint} />
    </CommandForm>
  );
}
