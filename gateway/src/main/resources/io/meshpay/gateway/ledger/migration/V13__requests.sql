-- The outcome of each request that has an idempotency key. A row without a reply or a refusal belongs to an operation that has
-- begun and needs the mesh.
CREATE TABLE request (
  request_key VARCHAR(250) NOT NULL PRIMARY KEY,
  fingerprint CHAR(64) NOT NULL,
  caller TEXT NOT NULL,
  refusal VARCHAR(40),
  -- The reply in JSON, or the message of the refusal.
  response TEXT
);

-- The highest steady time that a decision has used. Limits count in this time, which never goes back.
CREATE TABLE steady_clock (
  id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
  millis BIGINT NOT NULL,
  -- The wall time of that decision.
  wall_millis BIGINT NOT NULL
);

INSERT INTO steady_clock SELECT 1, COALESCE(MAX(at_millis), 0), COALESCE(MAX(at_millis), 0) FROM site_action;

ALTER TABLE site_action ADD COLUMN steady_millis BIGINT NOT NULL DEFAULT 0;
UPDATE site_action SET steady_millis = at_millis;
