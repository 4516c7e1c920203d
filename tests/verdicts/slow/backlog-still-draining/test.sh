# shellcheck shell=bash
# Without a deadline, the final reads wait for a backlog and for an expired lease.
# shellcheck source=/dev/null
. applications/functions.sh
job_queue 0 slow --duration 4s
job_queue 0 interrupted-before-effect --set target.lease=30
