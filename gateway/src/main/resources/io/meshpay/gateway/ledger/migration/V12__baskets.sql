-- A transfer's order id, by which a basket finds its payment. It is null in earlier rows, which have no basket.
ALTER TABLE stall_payment ADD COLUMN order_id VARCHAR(36);
CREATE INDEX stall_payment_order ON stall_payment (order_id, stall, units) WHERE order_id IS NOT NULL;

-- What a till says a sale consisted of. payment_id is null until the sales index has a payment of exactly its total.
CREATE TABLE basket (
  id ${identity},
  stall VARCHAR(100) NOT NULL,
  order_id VARCHAR(36) NOT NULL,
  terminal VARCHAR(64) NOT NULL,
  items TEXT NOT NULL,
  payment_id VARCHAR(64),
  UNIQUE (order_id, stall)
);

CREATE INDEX basket_unpaid ON basket (terminal, id) WHERE payment_id IS NULL;

-- The sums of the paid baskets. Each basket also subtracts its payment here, so the units of a stall and day add up to zero.
CREATE TABLE stall_item (
  stall VARCHAR(100) NOT NULL,
  business_day VARCHAR(10) NOT NULL,
  kind VARCHAR(16) NOT NULL,
  name VARCHAR(64) NOT NULL,
  price_units BIGINT NOT NULL,
  quantity BIGINT NOT NULL,
  units BIGINT NOT NULL,
  PRIMARY KEY (stall, business_day, kind, name, price_units)
);
