# shellcheck shell=bash
# A job runs again when its lease expires, after every request has taken effect.
# shellcheck source=/dev/null
. applications/functions.sh
job_queue 1 interrupted-after-effect -w exactly_once --set target.lease=6 --set workload.within_ms=30000
expect_output 'took effect twice'
expect_no_output 'likely cause'
