# shellcheck shell=bash
require psql
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 4s --rate 25 --seed 1 --set "target.mode=$2"; }
query() { sed -i "s/^sql = .*/sql = \"$1\"/" target.toml; }

# The result stays the same for 90 s while the backlog drains.
query "SELECT DISTINCT 'tenant 7' FROM orders WHERE NOT is_done"
run 0 one-by-one
run 1 skips

# Stuck rows leave the window, however the age is written.
query "SELECT n FROM orders WHERE NOT is_done AND at + interval '5 s' > now()"
run 2 skips
expect_output 'only became too old'

# Jobs get stuck only once the other invariant has drained.
query 'SELECT n FROM orders WHERE leased IS NULL'
printf '[invariants.stuck]\nsql = "%s"\n' "SELECT n FROM orders WHERE NOT is_done AND leased < now() - interval '10 s'" >>target.toml
run 1 starts-late
expect_output 'The query .stuck. returned'

# Neither old jobs that get done nor a comment make up for the run's stuck jobs.
sed -i '/^eventually/d; /^.invariants.stuck/,$d' target.toml
echo 'INSERT INTO orders (n) SELECT -10 * i - 1 FROM generate_series(1, 90) AS i;' >>schema.sql
query "SELECT n FROM orders WHERE NOT is_done AND at < now() - interval '1 hour' -- stuck or lost"
run 2 skips
expect_output 'ignores rows for longer than the run lasts'
run 0 leases
