-- The gateways that use this ledger. Every order of theirs on the mesh must be recorded here.
CREATE TABLE ledger_gateway (
  gateway VARCHAR(100) NOT NULL PRIMARY KEY
);

INSERT INTO ledger_gateway (gateway) SELECT DISTINCT gateway FROM deposit;

-- A credit that was rebuilt from the mesh and whose request has not been repeated yet. The order id is derived from the
-- request id; it is null if the payment does not carry such an id.
CREATE TABLE recovered_credit (
  credit_id BIGINT NOT NULL PRIMARY KEY REFERENCES credit (id),
  order_id VARCHAR(36)
);

CREATE INDEX recovered_credit_order ON recovered_credit (order_id);

-- A sequence number of a gateway that paid no known credit: a withdrawal by the gateway itself, or an order that was pruned.
CREATE TABLE other_order (
  gateway VARCHAR(100) NOT NULL,
  number BIGINT NOT NULL CHECK (number >= 0),
  PRIMARY KEY (gateway, number)
);

-- The counterpart of each marker file. A revision below that of the file means that the ledger was rolled back.
CREATE TABLE rollback_marker (
  id VARCHAR(36) NOT NULL PRIMARY KEY,
  revision BIGINT NOT NULL
);
