CREATE TABLE locks (k integer PRIMARY KEY, owner text, token integer DEFAULT 0, until timestamptz);
CREATE TABLE kv (k integer PRIMARY KEY, token integer, v integer);
CREATE TABLE audit (k integer);
CREATE TABLE accounts AS SELECT id, 20 AS cents FROM generate_series(0, 4) AS id;
