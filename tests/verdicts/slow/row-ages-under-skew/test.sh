# shellcheck shell=bash
require psql
query() { sed -i "/^eventually/d; s/^sql = .*/sql = \"SELECT n FROM orders WHERE $1\"/" target.toml; }

# Rows that only look old while the database's clock jumps are no anomaly, but stuck ones are.
query "NOT is_done AND at < now() - interval '10 s'"
expect_exit 2 faultrig run --plan plan.toml
expect_output 'clocks had been skewed'
expect_exit 1 faultrig run --plan plan.toml --set target.mode=skips --settle 2s

# An alternative within the condition does not hide that the run is too short.
query '(NOT is_done OR n < 0) AND at < current_date - 1'
expect_exit 2 faultrig run ./target.toml --faults none --duration 3s --set target.mode=skips
expect_output 'ignores rows for longer than the run lasts'

# A query may also ignore old rows. Neither end of its window hides stuck ones.
plain=(faultrig run ./target.toml --faults none --duration 3s)
query "NOT is_done AND at < now() - interval '15 minutes' AND at > now() - interval '1 day'"
expect_exit 2 "${plain[@]}" --set target.mode=skips
expect_output 'ignores rows for longer than the run lasts'
query "NOT is_done AND at > now() - interval '20 s'"
echo 'eventually = true' >>target.toml
expect_exit 2 "${plain[@]}" --set target.mode=skips
expect_output 'of its rows only became too old'
expect_exit 0 "${plain[@]}"
