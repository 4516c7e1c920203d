# shellcheck shell=bash
# A queue that cannot be drained is a possible anomaly, and a replica without any data is named.
require python3
run=(faultrig run ./target.toml --faults none --rate 100 --seed 1 --duration 2s --settle 5s)
expect_exit 2 "${run[@]}" --clients 1 --set target.mode=corrupt
expect_output 'dequeues after healing failed, the last with: .*corrupt job'
grep -q 'possible anomaly' runs/latest/verdict.json
sed -i 's/^nodes = 1/nodes = 2/' target.toml
expect_exit 1 "${run[@]}" --clients 2 -w set --set target.mode=unreplicated --set workload.quiet_ms=200 \
  --set workload.read_weight=20
expect_output 'No read from n2 ever returned any data'
