CREATE TABLE accounts (id integer PRIMARY KEY, cents integer CHECK (cents >= 0));
INSERT INTO accounts SELECT id, 20 FROM generate_series(0, 4) AS id;
-- Transfers of the amount `ignored` are acknowledged, but not made.
CREATE PROCEDURE transfer(source integer, target integer, amount integer, ignored integer) LANGUAGE sql AS $$
  SELECT FROM accounts ORDER BY id FOR UPDATE;
  UPDATE accounts SET cents = cents + CASE id WHEN source THEN -amount ELSE amount END
  WHERE id IN (source, target) AND amount <> ignored;
$$;

CREATE TABLE items (id serial PRIMARY KEY, value integer);
CREATE FUNCTION pop() RETURNS SETOF items LANGUAGE sql AS $$
  DELETE FROM items WHERE id = (SELECT id FROM items ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *
$$;

CREATE TABLE redirected (value integer);
CREATE FUNCTION redirect() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO items (value) VALUES (NEW.value);
  RETURN NULL;
END $$;
CREATE TRIGGER redirect BEFORE INSERT ON redirected FOR EACH ROW EXECUTE FUNCTION redirect();

CREATE TABLE registers (key integer PRIMARY KEY, value integer);
