-- The wallet of each card that has paid: the contents of a wallet file without its private key, and of its history.
-- SQLite stores a blob unchanged in a column of any declared type (https://www.sqlite.org/datatype3.html, section 3).
CREATE TABLE card_wallet (
  serial VARCHAR(12) NOT NULL PRIMARY KEY,
  -- 1 while it has an order to finish, so that a start need not open every wallet.
  unfinished INTEGER NOT NULL,
  -- How many restores the site had had when the wallet was last compared with the mesh.
  restores INTEGER NOT NULL,
  document TEXT NOT NULL,
  history BYTEA NOT NULL
);

CREATE INDEX card_wallet_unfinished ON card_wallet (serial) WHERE unfinished = 1;

-- The cards that have signed an order with this id, so that a sale is paid by one card only.
CREATE TABLE card_order (
  order_id VARCHAR(36) NOT NULL,
  serial VARCHAR(12) NOT NULL,
  PRIMARY KEY (order_id, serial)
);
