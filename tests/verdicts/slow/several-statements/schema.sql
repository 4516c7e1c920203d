CREATE TABLE locks (k integer PRIMARY KEY, owner text, token integer DEFAULT 0, until timestamptz);
CREATE TABLE kv (k integer PRIMARY KEY, token integer, v integer);
CREATE TABLE audit (k integer);
CREATE TABLE accounts AS SELECT id, 20 AS cents FROM generate_series(0, 4) AS id;
CREATE TABLE items AS SELECT 900000 AS n, false AS is_done;
CREATE PROCEDURE put(element integer) LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO items VALUES (element, true);
  COMMIT;
  IF element % 10 = 0 THEN RAISE lock_not_available; END IF;
END $$;
CREATE FUNCTION audit() RETURNS SETOF integer LANGUAGE plpgsql AS $$
BEGIN
  IF (SELECT count(*) FROM items) BETWEEN 20 AND 150 THEN RAISE 'the books do not balance'; END IF;
END $$;
