# shellcheck shell=bash
# A lock whose `acquire_answer` names a constant, or no number at all.
require python3
run=(faultrig run ./target.toml -w lock --faults none --rate 100 --seed 1)
expect_exit 2 "${run[@]}" --duration 2s --set client.acquire_answer=ttl
expect_output 'seems to name the wrong field: there is no anomaly if .token. holds'
expect_exit 3 "${run[@]}" --duration 8s --set client.acquire_answer=holder
expect_output 'client.acquire_answer. to a whole number'
