-- Revoked gateways whose ledgers the operator has decided not to take over.
CREATE TABLE separate_gateway (
  gateway VARCHAR(100) NOT NULL PRIMARY KEY
);
