import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  buildCertificate,
  compareSettlements,
  decode,
  encode,
  encodeCertificate,
  formatReceipt,
  parseReceipt,
  payoutCommitment,
  refundId,
  refundNumber,
  sealPayoutDetails,
  signTransfer,
  signVoid,
  signWithdrawal,
  toHex,
  verifyAcknowledgement,
  verifyCertificate,
  verifyOrder,
  verifySeal,
  verifySettlement,
  verifyVote,
} from '../../src/protocol/index.js';
import {
  alice,
  bob,
  committee,
  errorCode,
  golden,
  goldenBytes,
  goldenValue,
  RESOURCES,
} from './examples.js';

const NOT_FOR_CLIENTS =
  /^(carried|chain|change|deposit|discovery|executions|gossip|heartbeat|peer|shard|survey)/;
const names = readdirSync(new URL('golden', RESOURCES))
  .filter((file) => file.endsWith('.hex'))
  .map((file) => file.replace('.hex', ''));

const transfer = golden('transfer-request', 'transferRequest').order;
const withdrawal = golden('withdrawal-request', 'withdrawalRequest').order;

test.each(names.filter((name) => !NOT_FOR_CLIENTS.test(name)))('%s round-trips', (name) => {
  const message = decode(goldenBytes(name));
  expect(message.requestId).toBe(0x0102030405060708n);
  expect(encode(message)).toEqual(goldenBytes(name));
});

test.each(names.filter((name) => NOT_FOR_CLIENTS.test(name)))('%s is rejected', (name) => {
  expect(errorCode(() => decode(goldenBytes(name)))).toBe('malformedMessage');
});

test('a decoded message does not share memory with a Node.js buffer', () => {
  const buffer = Buffer.from(goldenBytes('transfer-request'));
  const message = decode(buffer);
  buffer.fill(0);
  expect(encode(message)).toEqual(goldenBytes('transfer-request'));
});

test('the committee has the documented id and thresholds', () => {
  expect(toHex(committee.id)).toBe(goldenValue('committee-id'));
  expect([committee.totalPower, committee.faultyPowerMax, committee.quorum]).toEqual([4n, 1n, 3n]);
});

test('signing reproduces the example orders', () => {
  const signed = signTransfer(committee, alice, {
    id: '00112233-4455-6677-8899-aabbccddeeff',
    recipient: bob.publicKey,
    token: 1,
    amount: 1250n,
    sequenceNumber: 0n,
    timestampMicros: 1795262400000000n,
  });
  expect(signed).toEqual(transfer);
  expect(toHex(signed.digest)).toBe(goldenValue('transfer-digest'));
  expect(toHex(signWithdrawal(committee, alice, withdrawal).digest)).toBe(
    goldenValue('withdrawal-digest'),
  );
  expect([transfer, withdrawal].map((order) => verifyOrder(committee, order))).toEqual([
    true,
    true,
  ]);
});

test('an order that no authority would vote for is not signed', () => {
  const codes = [{ amount: 0n }, { amount: 2n ** 63n }, { token: 3 }, { id: 'x' }].map((change) =>
    errorCode(() => signTransfer(committee, alice, { ...transfer, ...change })),
  );
  expect(codes).toEqual(['amountZero', 'amountTooLarge', 'unknownToken', 'invalidOrderId']);
  for (const externalRecipient of ['', 'ä'.repeat(65), '\ud800']) {
    expect(
      errorCode(() => signWithdrawal(committee, alice, { ...withdrawal, externalRecipient })),
    ).toBe('invalidRecipient');
  }
});

test('a vote and an acknowledgement verify only for their own order and purpose', () => {
  const { vote } = golden('transfer-response-batch', 'transferResponse');
  const { acknowledgement } = golden('confirmation-response', 'confirmationResponse');
  expect(verifyVote(committee, transfer.digest, vote)).toBe(true);
  expect(verifyAcknowledgement(committee, transfer.digest, acknowledgement)).toBe(true);
  expect(verifyVote(committee, withdrawal.digest, vote)).toBe(false);
  expect(verifyVote(committee, transfer.digest, acknowledgement)).toBe(false);
  expect(verifyAcknowledgement(committee, transfer.digest, vote)).toBe(false);
});

test('a seal covers the request id and the balances', () => {
  const { info, seal } = golden('account-info-response', 'accountInfoResponse');
  expect(verifySeal(committee, info, seal)).toBe(true);
  expect(verifySeal(committee, { ...info, requestId: 1n }, seal)).toBe(false);
  expect(verifySeal(committee, { ...info, balances: [] }, seal)).toBe(false);
});

test('balances use the whole range of an i128', () => {
  const response = golden('account-info-response', 'accountInfoResponse');
  const balances = [
    { token: 1, balance: -(2n ** 127n), locked: 2n ** 127n - 1n },
    { token: 2, balance: -1n, locked: 2n ** 63n },
  ];
  const changed = { ...response, info: { ...response.info, balances } };
  expect(decode(encode(changed))).toEqual(changed);
});

test.each(['confirmation-request', 'confirmation-request-withdrawal'])(
  'the certificate of %s is rebuilt from unsorted votes',
  (name) => {
    const { certificate } = golden(name, 'confirmationRequest');
    const { order, votes, withdrawalProof } = certificate;
    const built = buildCertificate(
      committee,
      order,
      [...votes].reverse(),
      withdrawalProof?.createdAtMicros,
    );
    expect(encodeCertificate(built)).toEqual(encodeCertificate(certificate));
  },
);

test('a receipt survives line wrapping', () => {
  const certificate = parseReceipt(goldenValue('receipt').replace(/.{72}/g, '$&\r\n'));
  expect(verifyCertificate(committee, certificate)).toBe(true);
  expect(formatReceipt(certificate)).toBe(goldenValue('receipt'));
  expect(errorCode(() => parseReceipt(`${goldenValue('receipt')}=`))).toBe('invalidReceipt');
});

test('a settlement verifies only for its withdrawal, outcome and gateway', () => {
  const { settlement } = golden('settlement', 'settlement');
  expect(verifySettlement(committee, withdrawal, settlement)).toBe(true);
  expect(verifySettlement(committee, transfer, settlement)).toBe(false);
  expect(verifySettlement(committee, withdrawal, { ...settlement, outcome: 'voided' })).toBe(false);
  expect(verifySettlement(committee, withdrawal, { ...settlement, gateway: 1 })).toBe(false);
});

test('voided takes precedence, then the gateway with the lowest index', () => {
  const { settlement } = golden('settlement', 'settlement');
  const voided = { ...settlement, outcome: 'voided', gateway: 2 } as const;
  expect(compareSettlements(voided, settlement)).toBeLessThan(0);
  expect(compareSettlements(settlement, { ...settlement, gateway: 1 })).toBeLessThan(0);
  expect(compareSettlements(voided, { ...voided, gateway: 0 })).toBe(0);
});

test('signing reproduces the example void request', () => {
  expect(signVoid(committee, alice, withdrawal)).toEqual(
    golden('void-request', 'voidRequest').signature,
  );
});

test('sealing reproduces the example payout request', () => {
  const details = { code: '000102030405060708090a0b0c0d0e0f', text: 'Zoë' };
  expect(payoutCommitment(details)).toBe('bank:523e5aeaf1154ef4ad82895f2f137033');
  expect(sealPayoutDetails(details, withdrawal.digest, committee.gateways[0]!.key)).toEqual(
    golden('payout-request', 'payoutRequest').sealedDetails,
  );
});

test('a refund goes back to the payer, in the same token, under a derived id', () => {
  const fields = { ...transfer, id: refundId(transfer, 7), recipient: alice.publicKey };
  const numbers = [{}, { token: 2 }, { recipient: bob.publicKey }, { id: transfer.id }].map(
    (change) => refundNumber(signTransfer(committee, bob, { ...fields, ...change }), transfer),
  );
  expect(numbers).toEqual([7, undefined, undefined, undefined]);
  expect(refundNumber(signTransfer(committee, alice, fields), transfer)).toBeUndefined();
});
