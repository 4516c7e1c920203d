# shellcheck shell=bash
# "1,012" is a number. A system whose responses we cannot read has not stopped serving.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --rate 60 --settle 1s --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 2 "${run[@]}" --set target.mode=short
grep -q 'the client cannot read the response' runs/latest/verdict.json || fail "the cause is not named"
