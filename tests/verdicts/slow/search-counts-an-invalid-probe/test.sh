# shellcheck shell=bash
# The bug shows only once, in the probe with stalls.
expect_exit 1 faultrig run ./target.toml --search --until-anomaly --budget 60s --duration 3s --threads 1 --set local.speed=1
expect_output '1 invalid.*1\. linearizable'
