-- The one import whose lines are not all stored yet. Nothing reads the rows of bank_line after after_line.
CREATE TABLE bank_import (
  id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
  files VARCHAR(32) NOT NULL,
  after_line BIGINT NOT NULL,
  stored_lines INTEGER NOT NULL,
  total_lines INTEGER NOT NULL
);
