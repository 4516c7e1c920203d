# shellcheck shell=bash
# The final reads follow the redirects of a sharded store.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 3s --rate 150 --seed 1 --settle 3s

# A redirect is not a sign of recovery if nobody serves, or if a shard refuses its own keys.
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 4000, rate = 150, seed = 1, settle_ms = 2000 }' \
  'nemesis.script = [{ at_ms = 3000, fault = "kill-all", for_ms = 200 }]' >all.toml
sed 's/"kill-all"/"kill-one", targets = ["n3"]/' all.toml >one.toml
expect_exit 0 faultrig run --plan one.toml
expect_exit 1 faultrig run --plan all.toml --set target.mode=redirects
expect_output 'cluster served no'
expect_exit 1 faultrig run --plan one.toml --set target.mode=read-only
expect_output 'n3 had served'
