# shellcheck shell=bash
# The server is not blamed for what we misread, nor for the effects of a wrong request.
require python3
run=(faultrig run ./target.toml --faults none --rate 300 --seed 1)
expect_exit 2 "${run[@]}" --duration 2s --set workload.within_ms=500
expect_output 'Not enough money left.*may be successes'

misnamed='client.transfer=POST /transfer {"from": {from}, "to": {to}, "sum": {amount}}'
expect_exit 2 "${run[@]}" --duration 2s --set workload.within_ms=500 --set "$misnamed"
expect_output 'holds .amount. in .client.transfer'

body='{"from": {from}, "to": {to}, "amount": {amount}}'
expect_exit 2 "${run[@]}" --duration 2s --set workload.within_ms=1000 --set "client.transfer=POST /queue $body"
expect_output 'a worker may skip one whose funds are gone'
expect_exit 2 "${run[@]}" --duration 1s --set workload.within_ms=500 --set "client.transfer=POST /unverified $body"
expect_output 'account not verified'

expect_exit 3 "${run[@]}" --workload set --set 'client.read=GET /rows' --duration 6s
expect_output 'no such column'
