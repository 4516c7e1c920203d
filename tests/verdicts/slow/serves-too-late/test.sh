# shellcheck shell=bash
# `recovery.within` holds for nodes that listen at once, although the final reads wait for longer.
require python3
run() {
  printf '%s\n' 'run = { target = "./target.toml", duration_ms = 2000, rate = 60, seed = 1 }' \
    "nemesis.script = [{ at_ms = 1500, fault = 'kill-one', for_ms = 300, targets = [$2] }]" >plan.toml
  expect_exit "$1" faultrig run --plan plan.toml --timeout 500ms "${@:3}"
}
run 1 '"n2"'
expect_output 'n2 had not recovered 1.000 s after the last fault was healed'
run 1 '"n1", "n2", "n3"'
expect_output 'had not recovered 1.000 s after the last fault was healed'
sed -i 's/"1s"/"15s"/' target.toml
run 0 '"n2"'
# The final phase is repeated for the node that comes back late, and then takes other locks.
run 0 '"n2"' -w lock --settle 2s
! grep -qE '"key":10[0-9]{5},.*status 409' runs/latest/history.jsonl || fail "a final acquire met a taken lock"
