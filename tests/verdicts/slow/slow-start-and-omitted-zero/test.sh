# shellcheck shell=bash
require python3
run=(faultrig run ./target.toml --rate 60 --seed 1)
# A server that is still starting cannot serve during the next fault.
expect_exit 0 faultrig run --plan plan.toml --rate 60 --seed 1 --set target.mode=slow
# Connections that a partition holds up do not hide a wrong port.
expect_exit 3 "${run[@]}" --duration 6s --faults partition-clients --set nemesis.duration_ms=2000 --set client.port=8081
expect_output 'Check the port'
# A first read without a count does not excuse a counter that no initial count explains.
counter=("${run[@]}" -w counter --faults none --duration 3s --set 'client.read=GET /count')
expect_exit 0 "${counter[@]}"
expect_exit 1 "${counter[@]}" --set target.mode=doubles
expect_exit 1 "${run[@]}" --faults none --duration 4s --set 'client.cas=POST /{key} {"from": {from}, "to": {to}}'
expect_output 'sends .to. in a field that it ignores'
