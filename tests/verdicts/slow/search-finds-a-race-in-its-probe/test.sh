# shellcheck shell=bash
# Only a thread that is stalled after write() loses this race. The crash is a finding, and no reason to omit stalls.
require cc
cc -pthread race.c -o race
expect_exit 1 faultrig run ./target.toml --search --until-anomaly --budget 30s --threads 1 --rate 20 --set local.speed=1
expect_output '1\. crashes.*request <= pending'
expect_no_output 'brief stalls misbehaved'
