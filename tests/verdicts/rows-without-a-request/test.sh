# shellcheck shell=bash
# Rows that name no request may be duplicates if they come with repeats, and are ignored otherwise.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 150 --seed 1 -w exactly_once \
    --set "target.mode=$2" --set 'client.read=GET /rows' --set workload.within_ms=500
}
for mode in nulls hashes; do
  run 2 $mode
  expect_output 'only as often as requests were repeated'
done
run 2 negates
expect_output 'rows such as -[0-9]+ appeared only for requests that were repeated'
run 0 audits
