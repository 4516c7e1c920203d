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
