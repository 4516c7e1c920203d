#!/bin/bash
# Runs a suite on a Slurm cluster, one shard per task:
#   sbatch --array=1-20 suite.sbatch suite.toml nightly
# To rerun some of the shards, give the total number:
#   SHARDS=20 sbatch --array=7,9 suite.sbatch suite.toml nightly
# When all tasks have finished, run this on the login node:
#   faultrig merge suites-slurm/*/latest/suite.json
#SBATCH --job-name=faultrig
#SBATCH --cpus-per-task=2
#SBATCH --requeue
set -u
file=${1:-suite.toml}
profile=${2:-}
# Slurm counts only the tasks that were submitted together. They are just part of the suite if the array is not 1-N, or if
# other tasks have left results.
shards=${SHARDS:-$SLURM_ARRAY_TASK_COUNT}
highest=$(find suites-slurm -mindepth 1 -maxdepth 1 -printf '%f\n' 2>/dev/null | sort -n | tail -n 1)
if [ -z "${SHARDS:-}" ] && { [ "$SLURM_ARRAY_TASK_MAX" -ne "$shards" ] || [ "${highest:-0}" -gt "$shards" ]; }; then
  echo "suite.sbatch: set SHARDS=N to the number of tasks in the whole suite" >&2
  exit 254
fi
# A restarted task resumes where it stopped.
exec faultrig suite "$file" ${profile:+--profile "$profile"} --resume \
  --shard "hash:$SLURM_ARRAY_TASK_ID/$shards" \
  --results "suites-slurm/$SLURM_ARRAY_TASK_ID"
