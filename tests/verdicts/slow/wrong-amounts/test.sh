# shellcheck shell=bash
# An amount that is quoted or misnamed neither passes nor is blamed on the system.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --settle 1s --rate 100 --seed 1)
expect_exit 2 "${run[@]}"
expect_output 'remove the quotes around'
bank=(-w bank --set 'client.read=GET /' --set workload.total=480)
expect_exit 0 "${run[@]}" "${bank[@]}"
expect_exit 0 faultrig try ./target.toml "${bank[@]}"
expect_output 'work as expected'
dollars=(-w bank --set 'client.read=GET /dollars' --set workload.total=480)
expect_exit 2 "${run[@]}" "${dollars[@]}"
expect_output 'use one unit for both'
expect_exit 1 faultrig try ./target.toml "${dollars[@]}"
sed -i 's/"amount"/"sum"/' target.toml
expect_exit 2 "${run[@]}" "${bank[@]}"
expect_output 'move a wrong amount'
