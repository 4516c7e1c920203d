# shellcheck shell=bash
# Neither an error in plain text nor {"acquired": false} acknowledges a request.
require python3
for workload in register lock; do
  expect_exit 0 faultrig run ./target.toml -w $workload --faults none --duration 2s --rate 100 --seed 1
done
expect_exit 0 faultrig try ./target.toml -w lock
expect_exit 1 faultrig try ./target.toml -w lock --set 'client.release=POST /relase/{key}/{owner}'
expect_output 'the .release. request|The .release. request'
# A refusal in unknown words explains the losses, but not one more.
queue=(faultrig run ./target.toml -w queue --faults none --duration 2s --rate 100 --seed 1 --set workload.within_ms=1000)
expect_exit 2 "${queue[@]}"
expect_output 'no room.* may be refusals'
expect_exit 1 "${queue[@]}" --set 'client.enqueue=POST /enqueue/{value}/lossy'
# Copies of a single queue show no anomaly, so a warning has to name the missing `nodes = 1`.
sed -i '/^nodes/d' target.toml
sed -i 's/len(queue) >= 2/False/' node.py
expect_exit 0 "${queue[@]}"
expect_output '5 nodes seem to be separate servers'
