-- The remittance text, and 1 if the bank calls the line a return or reversal. Both are null in lines from before this version.
ALTER TABLE bank_line ADD COLUMN remittance TEXT;
ALTER TABLE bank_line ADD COLUMN is_reversal INTEGER;

-- The booked balances of each camt.053 statement.
CREATE TABLE bank_balance (
  report VARCHAR(32) NOT NULL PRIMARY KEY,
  account TEXT NOT NULL,
  currency TEXT NOT NULL,
  opening_day VARCHAR(16) NOT NULL,
  opening TEXT NOT NULL,
  closing_day VARCHAR(16) NOT NULL,
  closing TEXT NOT NULL
);

-- What a treasurer has decided about statement entries; see BankBooking.
CREATE TABLE bank_booking (
  id ${identity},
  line VARCHAR(50) NOT NULL,
  choice VARCHAR(20) NOT NULL,
  subject TEXT NOT NULL,
  link TEXT NOT NULL,
  charge BIGINT NOT NULL CHECK (charge >= 0),
  caller TEXT NOT NULL,
  booked_millis BIGINT NOT NULL,
  is_undone INTEGER NOT NULL
);

CREATE UNIQUE INDEX one_bank_booking ON bank_booking (line) WHERE is_undone = 0;
