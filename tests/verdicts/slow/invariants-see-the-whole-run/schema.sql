CREATE TABLE kv (k integer PRIMARY KEY, v integer);
CREATE FUNCTION uptime() RETURNS float LANGUAGE sql
  AS 'SELECT extract(epoch FROM now() - pg_postmaster_start_time())';
-- Stands in for a worker that creates its table 4 s after the first write.
CREATE TABLE first_write (at float);
CREATE FUNCTION migrate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO first_write SELECT uptime() WHERE NOT EXISTS (SELECT FROM first_write);
  IF uptime() > 4 + (SELECT min(at) FROM first_write) THEN CREATE TABLE IF NOT EXISTS mails (n int); END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER migrate BEFORE INSERT ON kv FOR EACH ROW EXECUTE FUNCTION migrate();
