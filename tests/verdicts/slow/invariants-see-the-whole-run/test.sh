# shellcheck shell=bash
# An invariant sees the data from before the first request until all work has drained.
check() {  # check EXIT_CODE DURATION TOML
  { cat base.toml && echo "$3"; } >target.toml
  expect_exit "$1" faultrig run ./target.toml --clients 3 --rate 40 --duration "$2" --faults none --seed 1
}
drains='drains = { sql = "SELECT 7 WHERE uptime() < 15", eventually = true }'
check 1 1s "[invariants]
$drains
once = 'SELECT 7 WHERE uptime() >= 15'"
expect_output 'once. is broken'
check 0 1s "[invariants]
$drains
once = 'SELECT k FROM kv WHERE k < 0'"
expect_no_output 'nothing to check'

check 1 2s "[invariants]
empty = 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT k + 7 FROM kv'"
check 2 2s "[invariants]
slow = 'SELECT 7 FROM pg_sleep(1)'"
expect_output 'initial data'

worker="[services.worker]
command = ['sleep', 'infinity']
depends_on = ['db']"
check 0 7s "$worker
[invariants]
no_mail = 'SELECT n FROM mails'
sent = { sql = 'SELECT n FROM mails', eventually = true }
mail_once = 'WITH sent AS (SELECT n FROM mails) SELECT n FROM sent GROUP BY n HAVING count(*) > 1'"
expect_output 'mail_once. may have had nothing to check, since .mails. had no rows.*read its log'
expect_output 'sent. may have had nothing to check, since it never returned a row'
expect_no_output 'no_mail. may'
check 254 15s "$worker
[invariants]
typo = 'SELECT n FROM males'"
expect_output 'ready.log'

# A query that the rows make fail for a while has not been checked for that time.
check 2 8s "[invariants]
balance = 'SELECT 7 WHERE (SELECT at FROM first_write, generate_series(1, 2) WHERE uptime() - at BETWEEN 1 AND 4) < 0'"
expect_output 'balance. could not always be checked.*more than one row'

# Wrong data may be why a query fails, so a search must not pass over that.
{ cat base.toml && echo "[invariants]
one_row = 'SELECT 7 WHERE (SELECT k FROM kv) < 0'"; } >target.toml
expect_exit 2 faultrig run ./target.toml --search --budget 20s --settle 2s --faults pause
expect_output 'unresolved'
