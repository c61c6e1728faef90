-- The period and the recipient's pseudonym of each aid credit. Earlier versions read them from its key, "aid:PERIOD:PSEUDONYM".
CREATE TABLE aid_credit (
  credit_id BIGINT NOT NULL PRIMARY KEY REFERENCES credit (id),
  aid_period VARCHAR(250) NOT NULL,
  pseudonym VARCHAR(32) NOT NULL
);

INSERT INTO aid_credit
SELECT id, SUBSTR(request_id, 5, LENGTH(request_id) - 37), SUBSTR(request_id, LENGTH(request_id) - 31)
FROM credit WHERE SUBSTR(request_id, 1, 6) = 'aid:20' AND LENGTH(request_id) > 37;
