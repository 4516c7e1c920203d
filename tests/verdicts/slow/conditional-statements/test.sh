# shellcheck shell=bash
# SQL and Redis requests that decline by doing nothing, and two queries that hide their rows.
run() { expect_exit "$1" faultrig run "./$2.toml" --faults none --duration 3s --settle 2s --rate 80 --seed 1 "${@:3}"; }
run 0 sql
run 1 sql --set 'client.release=db: UPDATE locks SET owner = NULL WHERE name = {key} AND {owner} >= 0'
run 3 sql -w queue
expect_output 'lacks RETURNING'
run 2 sql -w delivery --set workload.within_ms=500
expect_output 'selects rows by their age'
run 0 redis
run 0 redis --set "client.write=db: SET k{key} {value} NX"
run 0 redis -w lock
expect_exit 2 faultrig run ./redis.toml -w set --faults none --duration 4s --settle 2s --rate 400 \
  --set 'client.read=db: SSCAN all 0' --set 'client.read_answer="1"'
expect_output 'first page of a scan'
expect_exit 0 faultrig try ./redis.toml -w queue
run 2 redis -w set --set 'client.add=db: HSET all {element} {element}' --set 'client.read=db: HGETALL all'
expect_output 'two entries for each element'

run 0 sql -w register --set 'client.read=db: SELECT v FROM kv WHERE k = {key}' --set \
  'client.cas=db: UPDATE kv SET v = CASE WHEN v = {from} THEN {to} ELSE v END WHERE k = {key} RETURNING v = {to}'
cas() {  # cas EXIT_CODE CONDITION RESULT
  run "$1" sql -w register --set 'client.read=db: SELECT v FROM kv WHERE k = {key}' --set \
    "client.cas=db: WITH u AS (UPDATE kv SET v = {to} WHERE k = {key} AND $2 RETURNING 1) SELECT $3 FROM u"
}
cas 0 'v = {from}' 'count(*)'
cas 0 'v = {from}' 'count(*) = 1'
cas 1 'v >= {from}' 'count(*)'
for result in '1 - count(*)' "'rows: ' || count(*)" '{key} % 2'; do
  cas 2 'v = {from}' "$result"
  expect_output 'its results were misread'
done

sed -i '1a consistency = ["strict-serializable"]' sql.toml
bank=(sql -w bank --set 'client.read=db: SELECT balance FROM accounts ORDER BY id')
run 0 "${bank[@]}" --set 'client.transfer=db: SELECT pay({from}, {to}, {amount})'
run 2 "${bank[@]}" --set 'client.transfer=db: SELECT pay({from}, {to}, {amount})::int'
expect_output 'although accounts ran low'

printf '[invariants]\nonce = "SELECT count(*) = 1 AS ok FROM jobs GROUP BY n"\n' >>sql.toml
run 254 sql -w delivery --set 'client.read=db: SELECT n FROM jobs'
expect_output 'true or false for every row'
