# shellcheck shell=bash
# A search does not spend its budget on a manifest whose responses cannot be read.
require python3
expect_exit 3 faultrig run ./target.toml --search --budget 10m --set client.answer=missing
expect_output 'The search stopped because its first run, without faults, had a setup error'
expect_output 'expected field .missing.'
# No run with faults has started beside the first.
runs=(runs/searches/0001-declined/*/plan.toml)
[ "${#runs[@]}" = 1 ] || fail "the search has kept ${runs[*]}"
[ "${runs[0]}" = runs/searches/0001-declined/1/plan.toml ] || fail "the run without faults was not the first"
