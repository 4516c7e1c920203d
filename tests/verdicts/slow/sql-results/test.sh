# shellcheck shell=bash
# SQL results keep their types, and an invariant must be a query.
run() { expect_exit "$1" faultrig run ./target.toml --clients 3 --rate 40 --duration 1s --faults none --seed 1 "${@:2}"; }
run 0
run 2 --set 'client.read=db: SELECT v + 1 AS version, v FROM kv WHERE k = {key}'
expect_output 'only the first column'
run 0 --workload ./types.lua
printf '[invariants]\nno_rows = "-- SELECT k FROM kv"\n' >>target.toml
run 254
expect_output 'it is not a query'
sed -i 's/^no_rows = .*/no_rows = "SELECT count(*) FROM kv WHERE k < 0"/' target.toml
run 254
expect_output 'always returns a row'
sed -i 's/^no_rows = .*/no_rows = "WITH d AS (DELETE FROM kv RETURNING k) SELECT k FROM d WHERE k < 0"/' target.toml
run 254
expect_output 'changes rows'
sed -i 's/^no_rows = .*/no_rows = "DELETE FROM kv WHERE k < 0 RETURNING k"/' target.toml
run 254
expect_output 'changes rows'
sed -i 's/^no_rows = .*/no_rows = "SELECT EXISTS (SELECT FROM kv WHERE k < 0)"/' target.toml
run 254
expect_output 'always returns a row'
sed -i 's/^no_rows = .*/no_rows = "SELECT 7"/' target.toml
run 254
expect_output 'always returns a row'
sed -i 's/^no_rows = .*/no_rows = "SELECT k FROM (VALUES (7)) AS seeded (k)"/' target.toml
run 2
expect_output 'before the first request'
