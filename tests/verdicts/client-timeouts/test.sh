# shellcheck shell=bash
# A timeout that a client program reports as a definite failure does not make the run invalid.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 80 --clients 1 --seed 1)
expect_exit 0 "${run[@]}"
expect_output 'client program reported the timeout of [0-9]+ updates as a definite failure'
rm key-*
expect_exit 1 "${run[@]}" --set 'target.text=no leader'
expect_output 'reported as failed took effect'
rm key-*
expect_exit 1 "${run[@]}" --set 'target.text=connect: timed out'
