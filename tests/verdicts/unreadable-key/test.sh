# shellcheck shell=bash
# A key that cannot be read in the end was not checked, and a lost session is not the system's bug.
require python3
cat >plan.toml <<'END'
run = { target = "./target.toml", nodes = 1, duration_ms = 2000, settle_ms = 1000, rate = 40, seed = 1 }
nemesis.script = [{ at_ms = 1000, fault = "kill-one", for_ms = 200 }]
END
sed -i '/^nodes/d' target.toml
expect_exit 0 faultrig run --plan plan.toml
expect_exit 2 faultrig run --plan plan.toml --set target.mode=corrupt-key
expect_output 'key 1 could not be read after healing'
expect_exit 2 faultrig run --plan plan.toml --set target.mode=forgets-sessions
expect_output 'no longer accepts the clients. session'
