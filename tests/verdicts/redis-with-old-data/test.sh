# shellcheck shell=bash
# The second run finds the data of the first.
for workload in register set; do
  for seed in 1 2; do
    expect_exit 0 faultrig run ./target.toml -w $workload --consistency linearizable --faults none --duration 1s --rate 100 --seed $seed
  done
done
