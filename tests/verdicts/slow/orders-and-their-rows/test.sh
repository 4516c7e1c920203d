# shellcheck shell=bash
# A rejected order may have a row for a while, or through a proxy's other copy, but not for good.
require python3
run() { expect_exit "$1" faultrig run --plan plan.toml --set "target.mode=$2" "${@:3}"; }
run 0 removes
run 1 keeps
expect_output 'took effect, although it was rejected'
run 2 removes -w set --rate 200
expect_output 'were listed only until their rejection'
run 1 keeps -w set
run 0 proxy
run 0 stuck
expect_output 'never took effect, and retries after healing were declined as still in progress'
# Errors beside a list do not make it an outage.
run 0 errors
# A list that has shrunk beside its errors shows no loss.
faultrig run --plan plan.toml --set target.mode=partial >output.txt 2>&1 || [ $? = 2 ] || fail 'a partial list is invalid'
expect_no_output 'INVALID'
run 2 errors -w set
expect_output 'without errors beside it'
expect_exit 2 faultrig run ./target.toml --faults none --duration 1s --set target.mode=fails
expect_output 'The row of every accepted request has a mark'
run 2 year
expect_output 'the list grew, with rows such as "ORD-2027-'
# Confirming old orders is no sign that new ones are accepted.
run 1 replays --rate 400
expect_output 'INVALID: recovery'
expect_exit 2 faultrig run ./target.toml --faults none --duration 4s --rate 400 --set target.mode=stops
expect_output 'stopped at .* without any fault'
run 2 plan --rate 150
expect_output 'also stopped accepting updates in a control run'
run 0 quota
expect_output 'watched for late duplicates for 1 s'
# A list whose pages keep coming has only outgrown the timeout.
run 2 pages
expect_output 'try a longer --timeout'
# A limit on concurrent requests that lets none through has leaked.
run 1 leaks
expect_no_output 'lower --rate'
