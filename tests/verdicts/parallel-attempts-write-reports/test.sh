# shellcheck shell=bash
# With several threads, --html, --junit and runs/latest still describe the attempt that failed.
expect_exit 1 faultrig run ./target.toml --faults none --duration 1s --rate 50 --attempts 2 --threads 2 \
  --html out.html --junit out.xml
expect_output 'INVALID: linearizable'
cmp out.html runs/latest/report.html
grep -q '<failure' out.xml
