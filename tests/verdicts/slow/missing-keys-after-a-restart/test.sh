# shellcheck shell=bash
# How a server says that a key is missing is learned before the first fault, and then believed.
require python3
check() {  # check EXIT_CODE MODE FIRST_KILL_AT_MS [flag...]
  cat >plan.toml <<END
run = { target = "./target.toml", duration_ms = 4500, rate = 150, seed = 1 }
nemesis.script = [{ at_ms = $3, fault = "kill-one", for_ms = 200 }, { at_ms = 2500, fault = "kill-one", for_ms = 200 }]
END
  expect_exit "$1" faultrig run --plan plan.toml --set "target.mode=$2" "${@:4}"
}
check 0 correct 1200
check 1 forgets 1200
check 0 status-400 1200
check 2 forgets-with-400 1200
expect_output 'value seems to be lost'
check 2 forgets-with-error 1200
check 0 status-400 1200 -w cache --set workload.max_stale_ms=200
check 2 forgets-with-400 1200 -w cache --set workload.max_stale_ms=200
expect_output 'value seems to be lost'
check 2 mounts-late 150
expect_output 'default backend'
