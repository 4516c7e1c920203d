# shellcheck shell=bash
# Updates with unknown outcomes explain each node's value, but not that the values differ.
require python3
sed -i 's/^nodes = 3/&\nconvergence.within = "2s"/' target.toml
run=(faultrig run ./target.toml --faults none --duration 1s --rate 60 --seed 1)
expect_exit 0 "${run[@]}"
expect_output 'checks .*convergence'
expect_exit 1 "${run[@]}" --set target.mode=diverges
expect_output 'INVALID: convergence'
expect_exit 1 "${run[@]}" --set target.mode=diverges -w bank --set workload.total=8000 \
  --set 'client.read=GET /balances' --set workload.check_transfers=false
expect_output 'INVALID: convergence'
