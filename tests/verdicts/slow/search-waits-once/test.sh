# shellcheck shell=bash
# Only the first run with a symptom waits for the whole recovery timeout.
require python3
sed -i 's/^recovery.within.*/recovery.within = "20s"/' target.toml
expect_exit 1 faultrig run --plan plan.toml --search --seeds 1..2 --threads 1 --budget 80s \
  --set local.speed=1 --set target.mode=refuses
expect_output 'recovery: a node refuses requests .1 run.* 1 more had its symptom'
