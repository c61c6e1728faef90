-- The generation of the site's log in which this ledger is written. The table is empty unless the ledger is replicated.
CREATE TABLE ledger_log (
  id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
  generation BIGINT NOT NULL,
  -- The tag of the log's first change, which tells it from a log that was begun after it was lost.
  origin BIGINT NOT NULL
);

-- The changed rows that the log may still lack, which triggers write. The log has the oldest one.
CREATE TABLE ledger_change (
  id ${identity},
  -- A random number, which tells this change from the one with the same id in a copy of the ledger.
  tag BIGINT NOT NULL,
  changed_row TEXT NOT NULL
);

-- The installed files with the site's stalls and logins, of which a backup may have older versions.
CREATE TABLE site_file (
  path VARCHAR(250) NOT NULL PRIMARY KEY,
  content BYTEA NOT NULL
);
