# shellcheck shell=bash
require python3
run() {  # run EXIT_CODE MANIFEST DURATION_MS FAULT NODE
  cat >plan.toml <<PLAN
run = { target = "./$2.toml", duration_ms = $3, rate = 40, seed = 1 }
nemesis.script = [{ fault = "$4", targets = ["$5"], at_ms = 3000, for_ms = 200 }]
PLAN
  expect_exit "$1" faultrig run --plan plan.toml
}
# A node gets its time to start even if it was never seen to be down.
run 0 slow 14000 restart n1
expect_output 'checks .*progress'
# A worker that the manifest calls a job is a mistake in the setup.
run 2 jobs 5000 kill-one worker
expect_output 'unconfirmed: worker exited with status 0'
grep -q 'had already finished' runs/latest/run.json
