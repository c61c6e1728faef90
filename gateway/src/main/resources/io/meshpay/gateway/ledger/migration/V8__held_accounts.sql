-- The action log of a site. Its stalls and terminals are the result of replaying it: stall_json is the whole stall after
-- the action, or empty if the action changed none. The gateway assigns the ids, so that a restored entry keeps its place.
CREATE TABLE site_action (
  id BIGINT NOT NULL PRIMARY KEY,
  request_key VARCHAR(250) NOT NULL UNIQUE,
  at_millis BIGINT NOT NULL,
  caller TEXT NOT NULL,
  action VARCHAR(40) NOT NULL,
  stall_id VARCHAR(40) NOT NULL,
  units BIGINT NOT NULL CHECK (units >= 0),
  details TEXT NOT NULL,
  stall_json TEXT NOT NULL
);

CREATE INDEX site_action_stall ON site_action (stall_id, action, at_millis);
CREATE INDEX site_action_time ON site_action (at_millis);

-- A held account whose wallet may have an unfinished order, and who asked for it. The row is written before the order is
-- signed, so that a start need not open every wallet.
CREATE TABLE held_intent (
  account VARCHAR(100) NOT NULL PRIMARY KEY,
  order_id VARCHAR(36) NOT NULL,
  caller TEXT NOT NULL
);
