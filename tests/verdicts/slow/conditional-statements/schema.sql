CREATE TABLE locks (name bigint PRIMARY KEY, owner bigint, token bigint DEFAULT 1);
CREATE TABLE jobs (n bigint, at timestamptz DEFAULT now());
CREATE TABLE kv (k bigint PRIMARY KEY, v bigint);
CREATE TABLE accounts AS SELECT id, 13 - id / 4 AS balance FROM generate_series(0, 7) AS id;
CREATE FUNCTION pay(a int, b int, n int) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
  PERFORM pg_advisory_xact_lock(1);
  UPDATE accounts SET balance = balance - n WHERE id = a AND balance >= n;
  IF FOUND THEN UPDATE accounts SET balance = balance + n WHERE id = b; END IF;
  RETURN FOUND;
END $$;
