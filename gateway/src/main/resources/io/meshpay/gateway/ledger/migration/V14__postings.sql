-- How the money of a credit came in. Earlier versions told that from its key, which is read here for the last time.
-- SUBSTR compares case-sensitively on both databases, which LIKE does not.
ALTER TABLE credit ADD COLUMN channel VARCHAR(12) NOT NULL DEFAULT 'OTHER';
UPDATE credit SET channel = CASE
  WHEN SUBSTR(request_id, 1, 5) = 'desk:' AND SUBSTR(request_id, 6, 1) <> ' ' THEN 'DESK'
  WHEN SUBSTR(request_id, 1, 6) = 'bank: ' THEN 'BANK'
  WHEN SUBSTR(request_id, 1, 8) = 'voucher:' AND SUBSTR(request_id, 9, 1) <> ' ' THEN 'VOUCHER'
  WHEN SUBSTR(request_id, 1, 4) = 'aid:' AND SUBSTR(request_id, 5, 1) <> ' ' THEN 'AID'
  WHEN SUBSTR(request_id, 1, 14) = 'recovered: mp1' THEN 'RECOVERED'
  ELSE 'OTHER' END;

-- Who is paid for the withdrawals of a stall. Every bank file reads this, and not the recipient in the withdrawal.
CREATE TABLE payee (
  account VARCHAR(100) NOT NULL PRIMARY KEY,
  stall VARCHAR(100) NOT NULL,
  channel VARCHAR(12) NOT NULL,
  recipient VARCHAR(800) NOT NULL,
  is_suspended INTEGER NOT NULL
);

-- The gateway of a site enters the payees when it starts. Until then, no command may pay a stall to an earlier IBAN.
INSERT INTO payee SELECT account, '', 'BANK', '', 1 FROM (SELECT DISTINCT account FROM withdrawal) AS payer
WHERE EXISTS (SELECT 1 FROM (SELECT stall_json FROM site_action WHERE action IN ('add-stall', 'recover-stall')) AS stall
  WHERE stall_json LIKE '%' || account || '%');

-- The attempts to pay a withdrawal. Inserting one is the only permission to pay. The columns paid_millis and reference of a
-- withdrawal now only summarize them.
CREATE TABLE payout (
  id ${identity},
  withdrawal_id BIGINT NOT NULL REFERENCES withdrawal (id),
  -- The number in the EndToEndId of a bank transfer; 0 if it has none.
  number BIGINT NOT NULL,
  channel VARCHAR(12) NOT NULL,
  -- The account of the journal from which the money leaves.
  source VARCHAR(200) NOT NULL,
  payee VARCHAR(800) NOT NULL,
  bank_order VARCHAR(250) NOT NULL,
  reference VARCHAR(250) NOT NULL,
  caller TEXT NOT NULL,
  state VARCHAR(6) NOT NULL CHECK (state IN ('OPEN', 'DONE', 'FAILED')),
  -- 1 if its number may stand for several transfers, as all numbers of earlier versions do.
  is_ambiguous INTEGER NOT NULL DEFAULT 0,
  done_millis BIGINT,
  -- How many payments of this attempt the journal has as the payout, and how many as overpayments.
  posted_payouts INTEGER NOT NULL DEFAULT 0,
  posted_overpayments INTEGER NOT NULL DEFAULT 0
);

CREATE UNIQUE INDEX one_payout ON payout (withdrawal_id) WHERE state <> 'FAILED';
CREATE INDEX payout_withdrawal ON payout (withdrawal_id);
CREATE INDEX payout_open ON payout (bank_order) WHERE state = 'OPEN';

-- The debits and returns that bank statements show for an attempt, each once.
CREATE TABLE payout_entry (
  id ${identity},
  payout_id BIGINT NOT NULL REFERENCES payout (id),
  kind VARCHAR(7) NOT NULL CHECK (kind IN ('payment', 'return')),
  entry_key VARCHAR(250) NOT NULL,
  reference VARCHAR(250) NOT NULL,
  booking_day VARCHAR(16) NOT NULL,
  UNIQUE (payout_id, kind, entry_key)
);

CREATE TABLE old_payout AS
SELECT id, recipient, paid_millis, COALESCE(reference, '') AS reference,
  CASE WHEN paid_millis IS NULL THEN 'BANK'
    WHEN SUBSTR(reference, 1, 5) = 'safe:' THEN 'SAFE'
    WHEN SUBSTR(reference, 1, 5) = 'desk:' OR SUBSTR(recipient, 1, 5) = 'cash:' THEN 'DESK'
    ELSE 'BANK' END AS channel,
  (SELECT SUM(CASE kind WHEN 'payment' THEN 1 ELSE -1 END) FROM withdrawal_bank_entry WHERE withdrawal_id = withdrawal.id) AS debits,
  outcome = 'settled' AND (paid_millis IS NOT NULL OR COALESCE(reference, '') <> '') AS is_live
FROM withdrawal;

-- Statement entries that are not the recorded payout belong to a failed attempt.
INSERT INTO payout (withdrawal_id, number, channel, source, payee, bank_order, reference, caller, state, is_ambiguous, posted_overpayments)
SELECT id, id, 'BANK', 'assets:bank', recipient, '', '', '', 'FAILED', 1, CASE WHEN debits > 0 THEN debits ELSE 0 END FROM old_payout
WHERE debits IS NOT NULL AND NOT (debits > 0 AND paid_millis IS NOT NULL AND channel = 'BANK') ORDER BY id;

INSERT INTO payout (withdrawal_id, number, channel, source, payee, bank_order, reference, caller, state, is_ambiguous, done_millis,
  posted_payouts, posted_overpayments)
SELECT id, CASE channel WHEN 'BANK' THEN id ELSE 0 END, channel,
  CASE channel WHEN 'BANK' THEN 'assets:bank' WHEN 'SAFE' THEN 'assets:cash:safe' ELSE 'assets:cash:desk' END,
  recipient, CASE WHEN paid_millis IS NULL THEN reference ELSE '' END, CASE WHEN paid_millis IS NULL THEN '' ELSE reference END,
  -- These references were "safe:KEY by NAME" and "desk:KEY cashier NAME".
  CASE WHEN channel = 'SAFE' AND SUBSTR(reference, 38, 4) = ' by ' THEN SUBSTR(reference, 42)
    WHEN SUBSTR(reference, 1, 17) = 'safe:restored by ' THEN SUBSTR(reference, 18)
    WHEN channel = 'DESK' AND SUBSTR(reference, 38, 9) = ' cashier ' THEN SUBSTR(reference, 47) ELSE '' END,
  CASE WHEN paid_millis IS NULL THEN 'OPEN' ELSE 'DONE' END, CASE channel WHEN 'BANK' THEN 1 ELSE 0 END, paid_millis,
  CASE WHEN paid_millis IS NULL THEN 0 ELSE 1 END,
  CASE WHEN debits > 0 AND paid_millis IS NOT NULL AND channel = 'BANK' THEN debits - 1 ELSE 0 END
FROM old_payout WHERE is_live ORDER BY id;

INSERT INTO payout_entry (payout_id, kind, entry_key, reference, booking_day)
SELECT (SELECT MIN(id) FROM payout WHERE payout.withdrawal_id = entry.withdrawal_id), kind, entry_key, reference, booking_day
FROM withdrawal_bank_entry AS entry ORDER BY id;

-- A withdrawal that was paid and then voided lost its payout, and kept only a posting to the account "loss".
INSERT INTO payout (withdrawal_id, number, channel, source, payee, bank_order, reference, caller, state, is_ambiguous, done_millis,
  posted_overpayments)
SELECT id, 0, 'OTHER', 'assets:other', recipient, '', reference, '', 'DONE', 1, 0, 1 FROM old_payout
WHERE NOT is_live AND debits IS NULL
  AND id IN (SELECT withdrawal_id FROM withdrawal_posting WHERE debit = 'loss' AND credit = 'issued') ORDER BY id;

DROP TABLE old_payout;
DROP TABLE withdrawal_bank_entry;

-- The journal. Each posting debits one account and credits another by the same amount, so the accounts always sum to zero.
-- No row is ever changed; a negative amount reverses an earlier posting.
CREATE TABLE journal (
  id ${identity},
  kind VARCHAR(12) NOT NULL,
  -- How money entered or left; empty if it did neither.
  channel VARCHAR(12) NOT NULL,
  debit VARCHAR(200) NOT NULL,
  credit VARCHAR(200) NOT NULL,
  token VARCHAR(12) NOT NULL,
  amount BIGINT NOT NULL CHECK (amount <> 0),
  posted_millis BIGINT NOT NULL,
  credit_id BIGINT REFERENCES credit (id),
  withdrawal_id BIGINT REFERENCES withdrawal (id),
  -- The digest of the order on the mesh that a returned payment or a fee is, so that it is posted once.
  order_digest CHAR(64),
  CHECK (debit <> credit)
);

INSERT INTO journal (kind, channel, debit, credit, token, amount, posted_millis, credit_id, withdrawal_id, order_digest)
SELECT kind, channel, debit, credit, token, amount, at_millis, credit_id, withdrawal_id, order_digest FROM (
  SELECT 1 AS step, 'TOP_UP' AS kind, channel,
    CASE channel WHEN 'DESK' THEN 'assets:cash:desk' WHEN 'BANK' THEN 'assets:bank' WHEN 'VOUCHER' THEN 'assets:vouchers'
      WHEN 'AID' THEN 'assets:aid' WHEN 'RECOVERED' THEN 'assets:unidentified' ELSE 'assets:other' END AS debit,
    'liabilities:top-ups-due' AS credit, token, amount, booked_millis AS at_millis, id AS credit_id,
    CAST(NULL AS BIGINT) AS withdrawal_id, CAST(NULL AS CHAR(64)) AS order_digest
  FROM credit
  UNION ALL SELECT 2, 'ISSUE', '', 'liabilities:top-ups-due', 'liabilities:circulation', token, amount, posted_millis, credit_id, NULL, NULL
  FROM posting WHERE credit = 'issued'
  UNION ALL SELECT 3, 'RETURN', '', 'liabilities:circulation', 'assets:returned', token, amount, taken_millis, NULL, NULL, order_digest
  FROM refund
  UNION ALL SELECT 4, 'FEE', '', 'liabilities:circulation', 'income:fees',
    (SELECT SUBSTR(details, 34) FROM site_action WHERE request_key = 'open-site'), units, at_millis, NULL, NULL, payment_id
  FROM stall_payment WHERE kind = 'FEE' AND units > 0
  UNION ALL SELECT 5, 'WITHDRAWAL', '', 'liabilities:circulation', 'liabilities:payouts-due', token,
    CASE debit WHEN 'issued' THEN amount ELSE -amount END, posted_millis, NULL, withdrawal_id, NULL
  FROM withdrawal_posting WHERE debit = 'issued' OR credit = 'issued'
  UNION ALL SELECT 6, CASE WHEN channel <> 'BANK' AND SUBSTR(recipient, 1, 17) = 'cash:000000000000' THEN 'CORRECTION' ELSE 'PAYOUT' END,
    channel, 'liabilities:payouts-due', source, token, amount, done_millis, NULL, withdrawal_id, NULL
  FROM payout JOIN withdrawal ON withdrawal.id = withdrawal_id WHERE posted_payouts > 0
  UNION ALL SELECT 7, 'OVERPAYMENT', channel, 'assets:overpayments', source, token, amount * posted_overpayments, ended_millis, NULL,
    withdrawal_id, NULL
  FROM payout JOIN withdrawal ON withdrawal.id = withdrawal_id WHERE posted_overpayments > 0
) AS old ORDER BY at_millis, step, credit_id, withdrawal_id;

DROP TABLE posting;
DROP TABLE withdrawal_posting;

CREATE INDEX journal_sums ON journal (token, kind, channel, amount);
CREATE INDEX journal_credit ON journal (credit_id) WHERE credit_id IS NOT NULL;
CREATE INDEX journal_withdrawal ON journal (withdrawal_id) WHERE withdrawal_id IS NOT NULL;
CREATE INDEX journal_debited ON journal (debit, token, kind, amount);
CREATE INDEX journal_credited ON journal (credit, token, kind, amount);
CREATE UNIQUE INDEX journal_order ON journal (order_digest, kind) WHERE order_digest IS NOT NULL;

-- The order in which the bank orders were made, which their times do not show if the clock was set back.
ALTER TABLE bank_order ADD COLUMN position BIGINT NOT NULL DEFAULT 0;

-- The cash desk. A cashier's own login and limit override those of the site's plan.
CREATE TABLE cashier (
  name VARCHAR(100) NOT NULL,
  is_planned INTEGER NOT NULL,
  position BIGINT NOT NULL,
  token VARCHAR(12) NOT NULL,
  limit_units BIGINT NOT NULL,
  -- The SHA-256 of the login code; empty if it is revoked, and 'site' if the login is that of the plan.
  code_hash VARCHAR(64) NOT NULL,
  PRIMARY KEY (name, is_planned)
);

-- What cashiers and organisers have done at the desk. The journal has the amounts that a drawer should hold.
CREATE TABLE desk_entry (
  id ${identity},
  request_key VARCHAR(64) NOT NULL UNIQUE,
  kind VARCHAR(16) NOT NULL,
  cashier VARCHAR(100) NOT NULL,
  token VARCHAR(12) NOT NULL,
  shift BIGINT NOT NULL,
  address VARCHAR(100) NOT NULL,
  units BIGINT NOT NULL,
  top_up VARCHAR(64) NOT NULL,
  steady_millis BIGINT NOT NULL,
  -- 1 if it is a top-up or a cash-out whose credit or payout a restored ledger lacks.
  is_missing INTEGER NOT NULL,
  -- The whole entry.
  document TEXT NOT NULL
);

CREATE INDEX desk_entry_limit ON desk_entry (cashier, kind, steady_millis);
CREATE INDEX desk_entry_shift ON desk_entry (cashier, kind, shift);
CREATE INDEX desk_entry_missing ON desk_entry (id) WHERE is_missing = 1;
CREATE INDEX desk_entry_address ON desk_entry (address);
CREATE INDEX desk_entry_top_up ON desk_entry (top_up) WHERE top_up <> '';
