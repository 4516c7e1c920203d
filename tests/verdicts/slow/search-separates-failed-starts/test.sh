# shellcheck shell=bash
# Each cause of a failed start is a finding, and attempts continue until they meet the one that is asked for.
require python3
echo 'vary.mode = ["journal", "checkpoint"]' >>target.toml
expect_exit 1 faultrig run --plan plan.toml --search --seeds 1..6 --budget 60s --set local.speed=1
expect_output '2 distinct findings'
for file in journal checkpoint; do
  finding="recovery: a node cannot start: fatal: $file is empty"
  grep -qF "expect.finding=$finding" runs/searches/latest/findings.json || fail "no command for $file"
  expect_exit 1 faultrig run --plan plan.toml --attempts 6 --threads 2 --set "expect.finding=$finding"
  expect_output "the attempt that failed.*$file is empty"
done
