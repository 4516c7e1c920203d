# shellcheck shell=bash
# A worker is restarted however it exits, and a one-shot job is not.
for how in exit-0 exit-1 batch; do
  expect_exit 0 faultrig run ./target.toml --plan plan.toml --seed 1 --set target.how=$how
  [ "$(grep -c started runs/latest/nodes/worker/log.txt)" -gt 1 ] || fail "the worker was not restarted"
  [ "$(grep -c migrated runs/latest/nodes/migrate/log.txt)" = 1 ] || fail "the job ran again"
  [ "$(grep -c seeded runs/latest/nodes/seed/log.txt)" = 1 ] || fail "the job ran again"
done
# One that cannot run at all has a mistake in its setup.
expect_exit 3 faultrig run ./target.toml --faults none --duration 20s --set target.how=misconfigured
expect_output 'no such queue'
