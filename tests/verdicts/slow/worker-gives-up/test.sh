# shellcheck shell=bash
# The default faults end with an outage after which this worker never reconnects.
# shellcheck source=/dev/null
. applications/functions.sh
expect_exit 1 faultrig run ./applications/jobs.toml --rate 10 --seed 1 --set target.mode=gives-up
expect_output 'processing had stopped.*broker .*killed'
expect_exit 0 faultrig run ./applications/jobs.toml --rate 10 --seed 1
expect_output 'no pause longer than'
