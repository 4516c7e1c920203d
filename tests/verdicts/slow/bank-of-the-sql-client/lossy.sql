-- The table that the clients create ignores all updates of one transaction in five.
CREATE FUNCTION ignore_some() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RETURN CASE WHEN txid_current() % 5 = 0 THEN OLD ELSE NEW END;
END $$;

CREATE FUNCTION add_trigger() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
  CREATE OR REPLACE TRIGGER lossy BEFORE UPDATE ON faultrig_bank
    FOR EACH ROW EXECUTE FUNCTION ignore_some();
END $$;

CREATE EVENT TRIGGER on_create ON ddl_command_end WHEN TAG IN ('CREATE TABLE')
  EXECUTE FUNCTION add_trigger();
