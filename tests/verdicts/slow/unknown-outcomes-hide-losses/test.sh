# shellcheck shell=bash
# Adds that fail but take effect make up for lost ones, until a run without faults has none.
require python3
faults=(--faults kill-one --duration 3s --rate 100 --seed 1 --set nemesis.first_ms=1000 --set nemesis.duration_ms=100
  --set nemesis.interval_ms=60000)
expect_exit 1 faultrig run ./target.toml "${faults[@]}" --set target.mode=loses
expect_output 'control run without faults showed .counter.*INVALID: counter'
expect_output 'faultrig show [^ ]*/controls/'
expect_no_output UNKNOWN
expect_output 'see controls/0001'
expect_exit 0 faultrig run ./target.toml "${faults[@]}"
grep -q '"validity": *"valid"' runs/latest/controls/latest/verdict.json
expect_exit 2 faultrig run ./target.toml --faults none --duration 1s --rate 100 --seed 1 --set target.mode=adds-one
expect_output 'every .add. adds one'
