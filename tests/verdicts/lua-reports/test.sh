# shellcheck shell=bash
# What a script has found, or meant to send, is not dropped in silence.
require python3
run() {
  echo "n = 0; reads = {'get'}
    function request() n = n + 1; $2
      return n % 2 == 0 and {type = 'get', path = {'k'}} or {type = 'put', method = 'PUT', path = {'k'}, ${4:-json = n}} end
    $3" >check.lua
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 50 --settle 1s
}
report='report_violation("bad", "it is bad", run.operations[1])'
run 0 '' 'function check_history() end'
run 1 '' "function judge(one) return one.reply.json end function check_history(run) $report end"
run 1 '' "function check_history(one) return one.type end function judge(run) check_history(run.operations[1]) $report end"
run 1 '' 'function check_history(run) for i = 1, 2 do report_violation("lost", "the game is over", run.operations[i]) end end'
expect_no_output 'acknowledged|No client removed'
run 2 '' 'function check_history() return "twice" end'
expect_output 'returned .twice.'
run 2 'report_unknown("twice")' 'function check_history() end'
expect_output 'works only in check_history'
run 2 '' 'function check_history() end' 'body = {n = n}'
grep -q 'must be a string' runs/latest/history.jsonl
