# shellcheck shell=bash
# One kind of update that works again does not hide another that never does.
require python3
cat >plan.toml <<END
run = { target = "./target.toml", duration_ms = 3000, rate = 100, seed = 1 }
nemesis.script = [{ at_ms = 1500, fault = "kill-one", for_ms = 200 }]
END
expect_exit 0 faultrig run --plan plan.toml
expect_exit 0 faultrig run --plan plan.toml -w lock
for kind in write cas; do
  expect_exit 1 faultrig run --plan plan.toml --set target.mode=$kind
  expect_output "had served .$kind. requests earlier"
done
expect_exit 1 faultrig run --plan plan.toml -w lock --set target.mode=release
expect_output 'INVALID: recovery'
