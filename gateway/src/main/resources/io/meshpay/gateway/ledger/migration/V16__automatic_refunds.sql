-- The sales that a till has cancelled before any payment for them was executed.
CREATE TABLE cancelled_sale (
  id ${identity},
  stall VARCHAR(100) NOT NULL,
  order_id VARCHAR(36) NOT NULL,
  terminal VARCHAR(64) NOT NULL,
  UNIQUE (order_id, stall)
);

CREATE INDEX cancelled_sale_terminal ON cancelled_sale (terminal, id);

-- The payments that wait for their automatic refund. A row is written with its stall_payment, whose id is its position.
CREATE TABLE refund_queue (
  payment_position BIGINT NOT NULL PRIMARY KEY,
  stall VARCHAR(100) NOT NULL,
  reason VARCHAR(16) NOT NULL
);
