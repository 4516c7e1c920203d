# shellcheck shell=bash
# A system whose updates stop, or whose locks stay taken, is not valid even without faults.
require python3
run=(faultrig run ./target.toml --faults none --rate 100 --clients 3 --seed 1 --timeout 500ms)
expect_exit 2 "${run[@]}" --duration 3s --set target.mode=stops
expect_output 'pdates stopped at .* without any fault'
# In a long run, the last 5 s are enough.
expect_exit 2 "${run[@]}" --duration 32s --set local.speed=8 --set target.mode=stops-late
expect_output 'pdates stopped at .* without any fault'
expect_exit 0 faultrig run ./target.toml --faults none --rate 100 --duration 1s --timeout 5s -w lock
expect_output ' 0 unknown'
expect_exit 2 "${run[@]}" --duration 4s -w lock --set target.mode=stops
expect_output 'stayed taken after its release'
# Mistakes in the manifest are named, and a brief error at the start is none.
expect_exit 254 "${run[@]}" -w lock --set 'client.acquire=PUT /lock/main/{owner}'
expect_output 'does not use .key.'
expect_exit 2 faultrig run ./target.toml --faults none --rate 400 --clients 10 --duration 2s -w lock \
  --set workload.locks=1 --set 'client.acquire=PUT /lock/{key}/me' \
  --set 'client.release=POST /lock/{key}/me'
expect_output 'do not both use .owner.'
expect_exit 0 faultrig try ./target.toml --set target.mode=warms-up
sed -i '1a rules = ["corupt: never"]' target.toml
expect_exit 254 faultrig try ./target.toml
expect_output 'names no event'
