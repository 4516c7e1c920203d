# shellcheck shell=bash
# Values as strings, and refusals with status 200, are read as what they mean.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1500ms --rate 300 --clients 3 --set "target.mode=$2" "${@:3}"; }
run 0 correct
run 1 leaks --set workload.consistency=eventual
run 0 exists
run 0 rows --set client.write_answer=updated
run 2 correct --set 'client.write=PUT /{key} {"token": {value}, "value": {token}}'
expect_output 'sends .value. as .token., and .token. as .value.; swap them'
run 2 flags
expect_output 'may be refusals'
run 2 current
expect_output 'field .token. differs from the request'
misnamed='client.write=PUT /{key} {"fence": {token}, "value": {value}}'
run 2 echoes --set "$misnamed"
expect_output 'sends .token. as .fence., but .token. in the responses to .write. was never set'
run 1 correct --set "$misnamed"
expect_exit 2 faultrig run ./target.toml --faults none --duration 6s --rate 300 --set target.mode=wedges
expect_output 'acquire, write or release succeeded after'
