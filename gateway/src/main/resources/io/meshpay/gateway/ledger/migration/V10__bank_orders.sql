-- The payment orders (pain.001) that a site's console has made, so that a lost download can be fetched again. Until a
-- withdrawal is paid, its reference is the id of the order that contains it.
CREATE TABLE bank_order (
  id VARCHAR(35) NOT NULL PRIMARY KEY,
  request_key CHAR(32) NOT NULL UNIQUE,
  created_millis BIGINT NOT NULL,
  created_by TEXT NOT NULL,
  payments INTEGER NOT NULL CHECK (payments > 0),
  units BIGINT NOT NULL CHECK (units > 0),
  document TEXT NOT NULL
);
