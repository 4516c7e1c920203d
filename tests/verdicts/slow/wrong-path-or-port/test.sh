# shellcheck shell=bash
# A wrong path, method or port in the manifest is not the system's fault.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 100 --seed 1)
expect_exit 3 "${run[@]}" --set target.mode=strict --set 'client.read=GET /old/{key}'
expect_output 'from another path'
expect_exit 3 "${run[@]}" --set target.mode=strict --set 'client.read=GET /{key}.json'
expect_output 'from another path'
expect_exit 3 faultrig run ./target.toml --set 'client.write=PATCH /{key}/{value}'
expect_output 'status 501'
expect_exit 3 "${run[@]}" --set client.port=8081 --settle 1s
expect_output 'Connection refused. Check the port'
# Requests without a key are right for a system with one value.
expect_exit 0 "${run[@]}" --set 'client.read=GET /only' --set 'client.write=PUT /only/{value}'
