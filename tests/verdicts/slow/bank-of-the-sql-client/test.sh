# shellcheck shell=bash
# A bank that loses whole transfers keeps its total. The built-in SQL client notices that too.
require apt-get
run=(faultrig run ./target.toml --rate 100 --seed 1 --set workload.within_ms=2000)
echo 'SELECT 1;' >schema.sql
expect_exit 0 "${run[@]}" --faults kill --duration 10s
expect_output 'checks bank, transfers'
cp lossy.sql schema.sql
expect_exit 1 "${run[@]}" --faults none --duration 3s
expect_output 'transfers'
expect_no_output 'add up to'
