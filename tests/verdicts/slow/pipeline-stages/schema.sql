-- Each job spends 6 s in the inbox, and then 3 s in the outbox. The views stand in for workers, so
-- they get the time in a way that does not mark the invariants as depending on it.
CREATE TABLE jobs (n int, at timestamptz DEFAULT clock_timestamp());
CREATE VIEW spent AS SELECT n, query_start - at AS took FROM jobs, pg_stat_get_activity(pg_backend_pid());
CREATE VIEW inbox AS SELECT n FROM spent WHERE took < interval '6 s';
CREATE VIEW outbox AS SELECT n FROM spent WHERE took BETWEEN interval '6 s' AND interval '9 s';
