# shellcheck shell=bash
require psql
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 5s --rate 25 --seed 1 --set "target.mode=$2" "${@:3}"; }
query() { sed -i "s/^sql = .*/sql = \"$1\"/" target.toml; }

# A total that catches up for 100 s shows no progress in its ID. A counter beside it is no progress.
query 'SELECT id FROM stats WHERE total <> (SELECT count(*) FROM orders)'
run 0 counts
run 1 ticks

# Stuck rows show only once the query's grace period has passed.
query "SELECT n FROM orders WHERE NOT is_done AND at < now() - interval '30 seconds'"
run 1 skips --settle 1s
sed -i /^eventually/d target.toml
run 1 skips
run 0 leases
sed -i 's/30 seconds/1 hour/' target.toml
run 2 skips
expect_output 'ignores rows for longer than the run lasts'
run 0 leases

# The limit may be in any form, or in a view.
query 'SELECT n FROM orders WHERE NOT is_done AND at + make_interval(secs => 15) < now()'
run 1 skips
echo "CREATE VIEW stuck AS SELECT n FROM orders WHERE NOT is_done AND at < now() - interval '15 s';" >>schema.sql
query 'SELECT * FROM stuck'
run 1 skips
