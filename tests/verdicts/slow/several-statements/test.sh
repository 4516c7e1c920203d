# shellcheck shell=bash
# run EXIT_CODE WORKLOAD LINE...
run() {
  { cat target.toml; printf '%s\n' "${@:3}"; } >run.toml
  expect_exit "$1" faultrig run ./run.toml -w "$2" --faults none --duration 6s --rate 60 --seed 1
}
request() { echo "client.$1 = \"db: ${*:2}\""; }

# Neither BEGIN nor a query before it hides what an UPDATE did.
run 0 lock \
  "$(request acquire 'BEGIN; INSERT INTO locks (k) VALUES ({key}) ON CONFLICT DO NOTHING;' \
    'SELECT token FROM locks WHERE k = {key} FOR UPDATE;' \
    'UPDATE locks SET owner = {owner}, token = token + 1 WHERE k = {key} AND owner IS NULL RETURNING token; COMMIT')" \
  "$(request release 'BEGIN; UPDATE locks SET owner = NULL WHERE k = {key} AND owner = {owner}::text; COMMIT')"

# Nor does a notification after it. Another write does, which is not the database's fault.
fenced() {
  run "$1" fencing \
    "$(request acquire "INSERT INTO locks VALUES ({key}, NULL, 1, now() + interval '1 s') ON CONFLICT (k) DO UPDATE" \
      'SET token = locks.token + 1, until = excluded.until WHERE locks.until < now() RETURNING token')" \
    "$(request release "UPDATE locks SET until = '-infinity' WHERE k = {key} AND token = {token}")" \
    "$(request read 'SELECT v FROM kv WHERE k = {key}')" \
    "$(request write 'INSERT INTO kv VALUES ({key}, {token}, {value}) ON CONFLICT (k) DO UPDATE' \
      "SET token = excluded.token, v = excluded.v $2")"
}
fenced 0 "WHERE kv.token <= excluded.token; SELECT pg_notify('kv', '')"
fenced 1 "; SELECT pg_notify('kv', '')"
fenced 2 'WHERE kv.token <= excluded.token; INSERT INTO audit VALUES ({key})'
expect_output 'row count of its last statement'

run 0 bank 'workload = { accounts = 5, within_ms = 1000 }' \
  "$(request read 'SELECT json_object_agg(id, cents) FROM accounts')" \
  "$(request transfer 'LOCK accounts; UPDATE accounts SET cents = cents + CASE id WHEN {from} THEN -{amount} ELSE {amount} END' \
    'WHERE id IN ({from}, {to}) AND (SELECT cents FROM accounts WHERE id = {from}) >= {amount}')"

# A procedure may fail after its commit, and the row of a setting breaks no invariant.
items() {
  run "$1" delivery "$(request add 'CALL put({element})')" "$(request read 'SELECT n FROM items')" "invariants.it = $2"
}
items 0 "\"SELECT set_config('app.tenant', '1', true); SELECT n FROM items WHERE n < 0\""
items 2 '"SELECT * FROM audit()"'
expect_output 'books do not balance'
items 2 '{ sql = "SELECT n FROM items WHERE NOT is_done", eventually = true }'
expect_output 'as before the first request'
items 254 '"SELECT count(*) + 5 FROM (SELECT n FROM items GROUP BY n HAVING count(*) > 1) AS twice"'
expect_output 'always returns a row'
