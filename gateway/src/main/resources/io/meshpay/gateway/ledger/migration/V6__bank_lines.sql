-- The transactions that bank files have reported, once per report. Several rows may describe one payment.
CREATE TABLE bank_line (
  id ${identity},
  report VARCHAR(32) NOT NULL,
  ordinal INTEGER NOT NULL,
  format VARCHAR(12) NOT NULL,
  kind VARCHAR(16) NOT NULL,
  direction VARCHAR(4) NOT NULL CHECK (direction IN ('CRDT', 'DBIT')),
  account TEXT NOT NULL,
  booking_day VARCHAR(10) NOT NULL,
  currency TEXT NOT NULL,
  amount TEXT NOT NULL,
  entry_amount TEXT NOT NULL,
  subject TEXT NOT NULL,
  party_name TEXT NOT NULL,
  party_account TEXT NOT NULL,
  entry_reference TEXT NOT NULL,
  transaction_reference TEXT NOT NULL,
  end_to_end_id TEXT NOT NULL,
  transaction_id TEXT NOT NULL,
  uetr TEXT NOT NULL,
  legacy_id TEXT NOT NULL,
  UNIQUE (report, ordinal)
);
