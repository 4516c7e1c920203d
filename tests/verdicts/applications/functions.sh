# shellcheck shell=bash
# For the scenarios that link to this folder. These two run a program without faults:
#   orders|job_queue EXIT_CODE MODE [FLAG...]
require python3
run_application() {
  local flags=("${@:4}")
  [[ " $* " == *" --duration "* ]] || flags+=(--duration 2s)
  [[ " $* " == *" --rate "* ]] || flags+=(--rate 20)
  expect_exit "$2" faultrig run "./applications/$1.toml" --seed 1 --set "target.mode=$3" \
    --faults none "${flags[@]}"
}
orders() { run_application orders "$@"; }
job_queue() { run_application jobs "$@"; }

# kill_api_at MILLISECONDS: writes plan.toml, in which the orders API is killed once.
kill_api_at() {
  cat >plan.toml <<END
run = { target = "./applications/orders.toml", duration_ms = $(($1 + 1500)), rate = 20, seed = 1 }
workload = { within_ms = 1000, read_weight = 20 }
nemesis.script = [{ at_ms = $1, fault = "kill-one", for_ms = 300, targets = ["api"] }]
END
}

# long_lease EXIT_CODE MODE: runs the job queue with a lease of an hour, and one short pause.
long_lease() {
  cat >plan.toml <<END
run = { target = "./applications/jobs.toml", duration_ms = 4000, rate = 10, seed = 1 }
target = { lease = 3600, mode = "$2" }
nemesis.script = [{ at_ms = 2000, fault = "pause-one", for_ms = 300, targets = ["worker"] }]
END
  expect_exit "$1" faultrig run --plan plan.toml
}

# restarted_worker EXIT_CODE MODE: runs the job queue, and kills its worker once.
restarted_worker() {
  cat >plan.toml <<END
run = { target = "./applications/jobs.toml", duration_ms = 6000, rate = 10, seed = 1 }
target.mode = "$2"
workload.whole_reads = true
nemesis.script = [{ at_ms = 3000, fault = "kill-one", for_ms = 300, targets = ["worker"] }]
END
  expect_exit "$1" faultrig run --plan plan.toml
}
