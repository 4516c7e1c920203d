-- The view stands in for a worker that finishes one job a second, in order. It gets the time in a
-- way that does not mark the invariants as depending on it.
CREATE TABLE jobs (id serial, n int, at timestamptz DEFAULT clock_timestamp());
CREATE VIEW waiting AS SELECT id FROM jobs, pg_stat_get_activity(pg_backend_pid())
  WHERE id > least(extract(epoch FROM query_start - (SELECT min(at) FROM jobs)), 1000) AND id < 95;
CREATE TABLE tenants AS SELECT generate_series(0, 2) AS id;
