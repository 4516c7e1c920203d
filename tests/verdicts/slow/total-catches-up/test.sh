# shellcheck shell=bash
# One row that takes 90 s to reach its goal is making progress, and `try` reports a rejected query.
expect_exit 0 faultrig try ./target.toml
expect_exit 0 faultrig run ./target.toml --faults none --duration 2s --rate 40
sed -i 's/max(at)/max(typo)/' target.toml
if faultrig try ./target.toml >output.txt 2>&1; then fail "try accepted the query"; fi
expect_output 'invariant .total.*typo'
