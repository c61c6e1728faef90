-- The outbox: every order of a stall, a card or the fee account. A row is committed before its order is sent.
-- SQLite stores a blob unchanged in a column of any declared type (https://www.sqlite.org/datatype3.html, section 3).
CREATE TABLE held_order (
  -- "stall-ID", "card-SERIAL" or "fees".
  account VARCHAR(100) NOT NULL,
  number BIGINT NOT NULL,
  -- 0, except for the further transfers that an unfreeze has paid under one number.
  part INTEGER NOT NULL,
  -- Null if the mesh has an earlier order of the account with the same id.
  order_id VARCHAR(36),
  -- What the ids of all refunds of one payment have in common; null for other orders.
  refund_group VARCHAR(36),
  kind VARCHAR(20) NOT NULL,
  units BIGINT NOT NULL,
  steady_millis BIGINT NOT NULL,
  caller TEXT NOT NULL,
  signed_order BYTEA NOT NULL,
  certificate BYTEA,
  -- 1 until a quorum has executed the order, and has ended it if it is a withdrawal.
  unfinished INTEGER NOT NULL,
  -- Of a withdrawal: what its hash commits to, and SETTLED or VOIDED once that is known.
  payout_code VARCHAR(32),
  payout_text TEXT,
  outcome VARCHAR(10),
  PRIMARY KEY (account, number, part),
  UNIQUE (order_id, account)
);

CREATE INDEX held_order_sum ON held_order (account, kind, steady_millis, units);
CREATE INDEX held_order_refund ON held_order (refund_group) WHERE refund_group IS NOT NULL;
CREATE INDEX held_order_unfinished ON held_order (account) WHERE unfinished = 1;

-- How many restores the site had had when an account was last searched for lost orders. No row means none.
CREATE TABLE held_check (
  account VARCHAR(100) NOT NULL PRIMARY KEY,
  restores INTEGER NOT NULL
);

-- The decision to end a stall's period.
CREATE TABLE stall_period (
  account VARCHAR(100) NOT NULL,
  period INTEGER NOT NULL,
  state VARCHAR(10) NOT NULL CHECK (state IN ('DUE', 'SETTLED', 'VOIDED')),
  refund_units BIGINT NOT NULL,
  fee_units BIGINT NOT NULL,
  -- The part of the fee that was still in the account.
  unpaid_fee_units BIGINT NOT NULL,
  payout_units BIGINT NOT NULL,
  -- The sequence number and the recipient of the withdrawal.
  payout_number BIGINT NOT NULL,
  recipient TEXT NOT NULL,
  PRIMARY KEY (account, period)
);

CREATE INDEX stall_period_due ON stall_period (account) WHERE state = 'DUE';

-- What version 1.0.0 stored about these accounts. SQL cannot decode a wallet, so the site's next start empties this table.
CREATE TABLE held_import (
  account VARCHAR(100) NOT NULL PRIMARY KEY,
  -- A card's wallet.
  document TEXT,
  history BYTEA,
  -- The order that a stall was about to sign, and who asked for it.
  order_id VARCHAR(36),
  caller TEXT
);

INSERT INTO held_import (account, document, history) SELECT 'card-' || serial, document, history FROM card_wallet;
INSERT INTO held_import (account, order_id, caller) SELECT account, order_id, caller FROM held_intent;
INSERT INTO held_check SELECT 'card-' || serial, restores FROM card_wallet WHERE restores > 0;

DROP TABLE card_wallet;
DROP TABLE card_order;
DROP TABLE held_intent;

-- An empty basket stood for a payout of deposits that must no longer be made.
INSERT INTO request (request_key, fingerprint, caller, refusal, response)
  SELECT 'return:' || order_id, '', terminal, 'NOT_PAID', '' FROM basket WHERE items = '';
DELETE FROM basket WHERE items = '';
