# shellcheck shell=bash
# Each of these mistakes in the manifest is named, and the server is not blamed.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 200 --seed 1)
expect_exit 2 "${run[@]}" --workload register
expect_output 'every .cas. stores 0'
expect_exit 2 "${run[@]}" --workload counter --settle 1s --set 'client.read=GET /count'
expect_output 'Undefined array key'
expect_exit 2 "${run[@]}" --workload queue --set workload.within_ms=1000
expect_output 'dequeue_answer'
expect_exit 2 "${run[@]}" --workload bank --set 'client.read=GET /accounts' --set workload.accounts=5
expect_output 'client.transfer_answer'
sed -i -e '/^transfer_answer/d' -e 's|POST /transfer|&-with-limit|' target.toml
expect_exit 2 "${run[@]}" --workload bank --set 'client.read=GET /accounts' --set workload.accounts=5 \
  --set workload.within_ms=1000
expect_output 'responseCode.*may be refusals'
