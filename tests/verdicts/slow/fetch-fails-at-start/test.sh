# shellcheck shell=bash
# Node.js reports a dependency that is down as a TypeError, which is not a programming error.
require node
node -e 'fetch' || exit 77
expect_exit 0 faultrig run ./target.toml --plan plan.toml --seed 1
grep -q 'TypeError: fetch failed' runs/latest/nodes/api/log.txt || fail "the API never failed to start"
