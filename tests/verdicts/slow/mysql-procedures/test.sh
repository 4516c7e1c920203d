# shellcheck shell=bash
require micromamba
# run EXIT_CODE WORKLOAD LINE...
run() {
  { cat target.toml; printf '%s\n' 'client.protocol = "http"' "${@:3}"; } >run.toml
  expect_exit "$1" faultrig run ./run.toml -w "$2" --faults none --duration 8s --rate 60 --seed 1
}
bank() {
  run "$1" bank 'workload = { accounts = 5, within_ms = 1000 }' "client.transfer = \"db: $2\"" \
    'client.read = "db: SELECT cents FROM accounts ORDER BY id"' "${@:3}"
}

# SIGNAL declines a transfer, also after a result set, and the client rolls back what came before it.
for state in usual result; do
  bank 0 "CALL transfer({from}, {to}, {amount}, 0, '$state')"
  grep -q '"abort: no (1644)"' runs/latest/history.jsonl || fail "no transfer was declined"
done
bank 1 "CALL transfer({from}, {to}, {amount}, 3, 'usual')"
bank 0 "CALL transfer({from}, {to}, {amount}, 0, 'own')" 'client.refusals = ["U0001"]'
grep -q '"abort: no (1644)"' runs/latest/history.jsonl || fail "no transfer was declined"

# FALSE is 0. An invariant has the rows of every result set.
bank 0 'SELECT moves({from}, {to}, {amount}, 0)'
bank 1 'SELECT moves({from}, {to}, {amount}, 3)'
bank 1 'SELECT moves({from}, {to}, {amount}, 0)' 'invariants.both = "CALL checks()"'
expect_output 'INVALID: invariants'
bank 254 'SELECT moves({from}, {to}, {amount}, 0)' 'invariants.each = "SELECT id, COUNT(*) = 1 FROM accounts GROUP BY id"'
expect_output 'true or false for every row'
bank 254 'SELECT moves({from}, {to}, {amount}, 0)' 'invariants.once = "SELECT id FROM accounts WHERE COUNT(*) > 1"'
expect_output 'rejects invariant'
bank 254 'BEGIN; SELECT moves({from}, {to}, {amount}, 0); COMMIT'
expect_output 'must be one statement'
run 0 unique_ids 'client.generate = "db: SELECT UUID_TO_BIN(UUID())"'

# A CHECK declines a transfer too. A bank that always moves 1 points to the request.
update='UPDATE accounts SET cents = cents + IF(id = {from}, -1, 1) * AMOUNT WHERE id IN ({from}, {to})'
bank 1 "${update/AMOUNT/IF({amount\} = 3, 0, {amount\})}"
bank 2 "${update/AMOUNT/SIGN({amount\})}"
expect_output 'holds .amount.|holds the amount'

# A row that matches counts as changed, so this statement never declines.
run 2 register 'client.read = "db: SELECT v FROM registers WHERE id = {key}"' \
  'client.write = "db: REPLACE INTO registers VALUES ({key}, {value})"' \
  'client.cas = "db: UPDATE registers SET v = IF(v = {from}, {to}, v) WHERE id = {key}"'
expect_output 'gets its condition wrong'
