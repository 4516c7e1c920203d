# shellcheck shell=bash
# The other replicas of a database get the invariants that lag cannot break.
require apt-get
check() {  # check EXIT_CODE INVARIANTS
  { cat base.toml && echo "[invariants]" && echo "$2"; } >target.toml
  expect_exit "$1" faultrig run ./target.toml --clients 2 --rate 40 --duration 1s --faults none --seed 1
}
check 1 "primary_only = 'SELECT oid FROM pg_largeobject_metadata WHERE pg_is_in_recovery()'"
expect_output 'on db-2, but none on db-1'
check 0 "positive = 'SELECT oid FROM pg_largeobject_metadata WHERE oid < 9'
lags = { sql = 'SELECT oid FROM pg_largeobject_metadata WHERE pg_is_in_recovery()', eventually = true }"
expect_output 'lags. was checked on db-1, but not on db-2'
expect_no_output 'positive. was checked'
