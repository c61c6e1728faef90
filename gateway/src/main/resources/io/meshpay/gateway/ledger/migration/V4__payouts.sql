-- Why a withdrawal must not be paid although it is settled, and since when.
ALTER TABLE withdrawal ADD COLUMN hold VARCHAR(12) NOT NULL DEFAULT 'NONE'
  CHECK (hold IN ('NONE', 'UNVERIFIED', 'CONTRADICTED'));
ALTER TABLE withdrawal ADD COLUMN held_millis BIGINT;

CREATE INDEX withdrawal_unpaid ON withdrawal (id) WHERE outcome = 'settled' AND paid_millis IS NULL;
CREATE INDEX withdrawal_contradicted ON withdrawal (id) WHERE hold = 'CONTRADICTED';

-- The payments and returns that bank statements show for a withdrawal, each once.
CREATE TABLE withdrawal_bank_entry (
  id ${identity},
  withdrawal_id BIGINT NOT NULL REFERENCES withdrawal (id),
  kind VARCHAR(7) NOT NULL CHECK (kind IN ('payment', 'return')),
  entry_key VARCHAR(250) NOT NULL,
  reference VARCHAR(250) NOT NULL,
  booking_day VARCHAR(16) NOT NULL,
  UNIQUE (withdrawal_id, kind, entry_key)
);

-- The storage in which the committee's first gateway keeps this ledger. A copy has the row too, but is other storage.
CREATE TABLE withdrawal_claim (
  id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
  storage TEXT NOT NULL
);

-- A returned payout is posted again, so UNIQUE (withdrawal_id, debit) must go. SQLite drops a constraint only by rebuilding the table
-- (https://www.sqlite.org/lang_altertable.html#otheralter).
CREATE TABLE withdrawal_posting_v4 (
  id ${identity},
  withdrawal_id BIGINT NOT NULL REFERENCES withdrawal (id),
  debit VARCHAR(20) NOT NULL,
  credit VARCHAR(20) NOT NULL,
  token VARCHAR(12) NOT NULL,
  amount BIGINT NOT NULL CHECK (amount > 0),
  posted_millis BIGINT NOT NULL,
  CHECK (debit <> credit)
);

INSERT INTO withdrawal_posting_v4 (withdrawal_id, debit, credit, token, amount, posted_millis)
SELECT withdrawal_id, debit, credit, token, amount, posted_millis FROM withdrawal_posting ORDER BY id;

DROP TABLE withdrawal_posting;
ALTER TABLE withdrawal_posting_v4 RENAME TO withdrawal_posting;
CREATE INDEX withdrawal_posting_subject ON withdrawal_posting (withdrawal_id);
