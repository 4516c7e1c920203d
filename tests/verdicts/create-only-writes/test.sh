# shellcheck shell=bash
# A `write` that cannot replace a value does not pass.
require python3
expect_exit 0 faultrig try ./target.toml
expect_exit 1 faultrig try ./target.toml --set target.mode=inserts
expect_output 'That is the previous value'
expect_exit 2 faultrig run ./target.toml --faults none --duration 3s --rate 300 --seed 1 --set target.mode=creates
expect_output 'must replace values too'

versions=(faultrig run ./target.toml --faults none --duration 3s --rate 300 --clients 1 --seed 1
  --set target.mode=versions --set client.answer=versions.0)
expect_exit 2 "${versions[@]}" --set client.write_answer=created
expect_output 'must replace values too'
expect_exit 2 "${versions[@]}"
expect_output 'first of several items'
