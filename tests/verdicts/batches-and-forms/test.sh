# shellcheck shell=bash
# An API for batches lists what it has rejected, and a form redirects to its error.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 0 register bulk
run 0 register forms --set 'client.done=[303]'
run 2 queue plain --set 'client.dequeue=POST /batch' --set client.answer=0.value --set workload.within_ms=500
expect_output 'returned several items'
run 2 register euros
expect_output 'stand for their numbers'
run 2 register plain --set 'client.write=PUT /keys/{key} {"val": {value}}'
expect_output 'does not send the field .value.'
