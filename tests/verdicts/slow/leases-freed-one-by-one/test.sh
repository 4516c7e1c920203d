# shellcheck shell=bash
# A long lease is recognized even if the control run is too short for all jobs to come back.
require python3
cat >plan.toml <<END
run = { target = "./target.toml", duration_ms = 5000, rate = 10, seed = 1 }
nemesis.script = [{ at_ms = 3000, fault = "kill-one", for_ms = 300, targets = ["worker"] }]
END
expect_exit 2 faultrig run --plan plan.toml
expect_output 'seems to have a long lease'
