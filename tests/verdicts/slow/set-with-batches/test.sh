# shellcheck shell=bash
# An application's set waits for a job that is redelivered after 15 s.
# shellcheck source=/dev/null
. applications/functions.sh
sed -i 's/^workloads = .*/workloads = ["set"]/' applications/jobs.toml
job_queue 0 interrupted-before-effect --set target.lease=15
job_queue 1 drops-a-job --set workload.within_ms=1000
