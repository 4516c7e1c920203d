# shellcheck shell=bash
# run EXIT_CODE WORKLOAD CLIENT_LINE...
run() {
  { cat target.toml; printf '%s\n' '[client]' 'protocol = "http"' "${@:3}"; } >run.toml
  local flags=(--set workload.within_ms=1000)
  [ "$2" != bank ] || flags+=(--set workload.accounts=5)
  [ "$2" != register ] && [ "$2" != unique_ids ] || flags=()
  expect_exit "$1" faultrig run ./run.toml -w "$2" --faults none --duration 8s --rate 60 --seed 1 "${flags[@]}"
}

# A procedure has no row count, and a violated CHECK declines a transfer whatever its column's name.
balances='read = "db: SELECT cents FROM accounts ORDER BY id"'
run 0 bank "$balances" 'transfer = "db: CALL transfer({from}, {to}, {amount}, 0)"'
expect_no_output 'packet'
run 1 bank "$balances" 'transfer = "db: CALL transfer({from}, {to}, {amount}, 3)"'
expect_output 'INVALID: transfers'
expect_no_output 'backend vm'

# Row IDs count up as the values of a queue do.
enqueue='enqueue = "db: INSERT INTO items (value) VALUES ({value})"'
run 0 queue "$enqueue" 'dequeue = "db: SELECT value FROM pop()"'
run 2 queue "$enqueue" 'dequeue = "db: SELECT * FROM pop()"'
expect_output 'row IDs'
run 2 queue "$enqueue" 'dequeue = "db: SELECT 1 FROM pop()"'
expect_output 'none of the .* values sent'
run 2 queue "$enqueue" 'dequeue = "db: SELECT value FROM items ORDER BY id LIMIT 1"'
expect_output 'only reads an item'

run 2 counter 'add = "db: UPDATE accounts SET cents = cents + {delta} WHERE id = 0"' \
  'read = "db: SELECT 1000 - cents FROM accounts WHERE id = 0"'
expect_output 'subtracts its amount'
run 2 unique_ids "generate = \"db: SELECT nextval('items_id_seq') > 0\""
expect_output 'true or false'
run 2 register 'read = "db: SELECT value FROM registers WHERE key = {key}"' \
  'write = "db: INSERT INTO registers VALUES ({key}, {value}) ON CONFLICT DO NOTHING"'
expect_output 'must replace values too'

# The advice for a statement that a trigger redirects works.
run 3 set 'add = "db: INSERT INTO redirected VALUES ({element})"' 'read = "db: SELECT value FROM items"'
expect_output 'end the request with .; SELECT true.'
run 0 set 'add = "db: INSERT INTO redirected VALUES ({element}); SELECT true"' 'read = "db: SELECT value FROM items"'

# A conflict declines nothing, although its message quotes a column called `balance`.
sed -i 's/cents/balance/g; /FOR UPDATE;/s/.*/  SELECT pg_sleep(0.05);/' schema.sql
sed -i 's/AND amount <> ignored/AND (SELECT balance FROM accounts WHERE id = source) >= amount/' schema.sql
run 0 bank "${balances/cents/balance}" \
  'transfer = "db: BEGIN ISOLATION LEVEL SERIALIZABLE; CALL transfer({from}, {to}, {amount}, 0); COMMIT"'
grep -q txn-conflict runs/latest/history.jsonl || fail "no transfer had a conflict"
