# shellcheck shell=bash
# Reports quote the requests of a Lua workload without their HTTP headers. The script still sees them.
expect_exit 1 faultrig run ./target.toml --workload ./flow.lua --faults none --duration 1s --rate 20 --junit junit.xml
expect_output 'saw 19 characters'
if grep -l mademademade output.txt junit.xml runs/latest/{story.txt,report.html,verdict.json}; then
  fail "a report shows the header"
fi
