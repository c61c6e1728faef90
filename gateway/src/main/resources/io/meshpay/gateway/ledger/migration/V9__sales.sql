-- The sales index: every certified payment to or from a held stall, once. Rows are never changed, and the id is the position.
CREATE TABLE stall_payment (
  id ${identity},
  stall VARCHAR(100) NOT NULL,
  payment_id VARCHAR(64) NOT NULL,
  kind VARCHAR(16) NOT NULL,
  units BIGINT NOT NULL CHECK (units >= 0),
  number BIGINT NOT NULL,
  -- The signed order in base64; null unless it is a transfer.
  transfer TEXT,
  at_millis BIGINT NOT NULL,
  business_day VARCHAR(10) NOT NULL,
  hour_millis BIGINT NOT NULL,
  UNIQUE (payment_id, stall)
);

CREATE INDEX stall_payment_kind ON stall_payment (stall, kind, id, units);
CREATE INDEX stall_payment_day ON stall_payment (business_day, id);

-- The sums of stall_payment, written in the same transaction.
CREATE TABLE stall_hour (
  stall VARCHAR(100) NOT NULL,
  business_day VARCHAR(10) NOT NULL,
  hour_millis BIGINT NOT NULL,
  kind VARCHAR(16) NOT NULL,
  payments BIGINT NOT NULL,
  units BIGINT NOT NULL,
  PRIMARY KEY (stall, business_day, hour_millis, kind)
);

-- When the index last had all payments of a stall.
CREATE TABLE stall_checkpoint (
  stall VARCHAR(100) NOT NULL PRIMARY KEY,
  complete_millis BIGINT NOT NULL
);

-- The position in an authority's journal up to which it has reported the stall's history.
CREATE TABLE stall_cursor (
  stall VARCHAR(100) NOT NULL,
  authority VARCHAR(100) NOT NULL,
  journal_position BIGINT NOT NULL,
  PRIMARY KEY (stall, authority)
);

-- For the credits that are not paid yet, of one account and of all.
CREATE INDEX credit_account ON credit (account);
CREATE INDEX deposit_unpaid ON deposit (credit_id) WHERE receipt IS NULL;
