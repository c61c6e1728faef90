-- What a payment's basket says after its refunds: the deposits that it has added to the stall's account, and the tip.
-- These columns are null for a payment without a basket.
ALTER TABLE stall_payment ADD COLUMN deposit_units BIGINT;
ALTER TABLE stall_payment ADD COLUMN tip_units BIGINT;
CREATE INDEX stall_payment_shares ON stall_payment (stall, business_day, id, deposit_units, tip_units) WHERE deposit_units IS NOT NULL;

-- What the ids of all refunds of a sale with a basket have in common.
ALTER TABLE stall_payment ADD COLUMN refund_group VARCHAR(36);
CREATE INDEX stall_payment_refund ON stall_payment (refund_group) WHERE refund_group IS NOT NULL;

-- How much of a paid basket stall_item has taken back. The site's next start fills it in for the baskets of earlier versions.
ALTER TABLE basket ADD COLUMN refunded_units BIGINT;

-- Earlier versions paid deposits out to the stall, so the payments up to its last payout no longer concern the site.
CREATE TABLE deposit_start (
  stall VARCHAR(100) NOT NULL PRIMARY KEY,
  payment_position BIGINT NOT NULL
);

INSERT INTO deposit_start SELECT stall, MAX(id) FROM stall_payment WHERE kind = 'PAYOUT' GROUP BY stall;
