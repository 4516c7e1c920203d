# shellcheck shell=bash
# With a deadline, a slow worker is late, and one that drops a job has lost it.
# shellcheck source=/dev/null
. applications/functions.sh
job_queue 1 slow --set workload.within_ms=2000
expect_output 'backlog that was still draining'
job_queue 1 drops-a-job --set workload.within_ms=3000 --rate 5
expect_no_output 'backlog|processing had stopped'
