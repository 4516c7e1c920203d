# shellcheck shell=bash
# The final reads ask every replica, and not only until one of them shows everything.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 100)
expect_exit 0 "${run[@]}" --seed 1
for seed in 1 2; do
  expect_exit 1 "${run[@]}" --seed "$seed" --set target.mode=frozen
  expect_output 'a read from n3 .*did not show'
done
