# shellcheck shell=bash
# A row that a lease holds for 20 s breaks an eventual invariant only if the user has stated a shorter deadline.
run=(faultrig run ./target.toml --clients 3 --rate 40 --duration 1s --faults none --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 1 "${run[@]}" --settle 2s
expect_output 'lease_expires. still returned 1 row'
# A row from before the first request may be a fixture, even if the query selects a constant.
sed -i 's/EXISTS (SELECT FROM kv) AND //' target.toml
expect_exit 2 "${run[@]}" --settle 2s
expect_output 'before the first request'
# So may a query always return one row, in a way that its text does not show.
sed -i "s/^sql = .*/sql = 'SELECT * FROM (SELECT count(*), max(v) FROM kv) totals'/" target.toml
expect_exit 2 "${run[@]}" --settle 2s
expect_output 'before the first request'

# A backlog that drains for longer than the idle time shows behind a LIMIT, but not behind EXISTS.
backlog='generate_series(1, (95 - extract(epoch FROM now() - pg_postmaster_start_time()))::int)'
sed -i "s/^sql = .*/sql = 'SELECT 1 FROM $backlog LIMIT 1'/" target.toml
expect_exit 0 "${run[@]}"
sed -i "s/^sql = .*/sql = 'SELECT 1 WHERE EXISTS (SELECT FROM kv, $backlog)'/" target.toml
expect_exit 2 "${run[@]}"
expect_output 'select their IDs'
