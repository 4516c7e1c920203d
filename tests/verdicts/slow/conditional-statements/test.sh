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
sed "s/'token')/'token') - 1/; s/== 0 then return 0/== 0 then return nil/" redis.toml >from-zero.toml
run 0 from-zero -w lock --set workload.locks=1
hash_cas() {  # hash_cas EXIT_CODE COMPARISON REFUSAL [flag...]: it succeeds with HSET's 0
  run "$1" redis --set 'client.read=db: HGET h {key}' --set 'client.write=db: HSET h {key} {value}' --set \
    "client.cas=db: EVAL \"if tonumber(redis.call('hget', 'h', ARGV[1]) or -1) $2 tonumber(ARGV[2]) then return $3 end \
return redis.call('hset', 'h', ARGV[1], ARGV[3])\" 0 {key} {from} {to}" "${@:4}"
}
hash_cas 0 '~=' "redis.error_reply('ERR mismatch')"
hash_cas 0 '~=' -1 --keep-last 10s
hash_cas 1 '<' -1
hash_cas 0 '~=' false
sed 's/ARGV.2.) return 1/ARGV[2])/' redis.toml >no-result.toml
run 0 no-result
expect_exit 2 faultrig run ./redis.toml -w set --faults none --duration 4s --settle 2s --rate 400 \
  --set 'client.read=db: SSCAN all 0' --set 'client.read_answer="1"'
expect_output 'first page of a scan'
expect_exit 0 faultrig try ./redis.toml -w queue
run 2 redis -w set --set 'client.add=db: HSET all {element} {element}' --set 'client.read=db: HGETALL all'
expect_output 'two entries for each element'
run 2 redis -w set --set 'client.add=db: RPUSH all {element}' --set 'client.read=db: LRANGE all 1 -1'
expect_output 'use the range 0 -1'
expect_exit 0 faultrig try ./sql.toml -w delivery --set 'client.read=db: SELECT n FROM jobs'
expect_output 'work as expected'
expect_exit 0 faultrig try ./sql.toml -w delivery --set 'client.read=db: SELECT n FROM jobs WHERE n > (SELECT min(n) FROM jobs)'
expect_output 'the read lacks request'

run 0 sql -w register --set 'client.read=db: SELECT v FROM kv WHERE k = {key}' --set \
  'client.cas=db: UPDATE kv SET v = CASE WHEN v = {from} THEN {to} ELSE v END WHERE k = {key} RETURNING v = {to}'
cas() {  # cas EXIT_CODE CONDITION RESULT
  run "$1" sql -w register --set 'client.read=db: SELECT v FROM kv WHERE k = {key}' --set \
    "client.cas=db: WITH u AS (UPDATE kv SET v = {to} WHERE k = {key} AND $2 RETURNING 1) SELECT $3 FROM u" "${@:4}"
}
cas 0 'v = {from}' 'count(*)'
cas 0 'v = {from}' 'count(*) = 1'
cas 0 'v = {from}' '{key} % 2'
cas 0 'v = {from}' "json_build_object('swapped', count(*) = 1)" --set client.cas_answer=swapped
cas 0 'v = {from}' 'bool_and(true)'
cas 1 'v >= {from}' 'bool_and(true)'
cas 1 'v >= {from}' 'count(*)'
for result in '1 - count(*)' "'rows: ' || count(*)"; do
  cas 2 'v = {from}' "$result"
  expect_output 'its results were misread'
done

sed -i '1a consistency = ["strict-serializable"]' sql.toml
bank=(sql -w bank --set 'client.read=db: SELECT balance FROM accounts ORDER BY id')
run 0 "${bank[@]}" --set 'client.transfer=db: SELECT pay({from}, {to}, {amount})'
run 0 "${bank[@]}" --set 'client.transfer=db: SELECT pay({from}, {to}, {amount})::int'
run 2 "${bank[@]}" --set 'client.transfer=db: SELECT (NOT pay({from}, {to}, {amount}))::int'
expect_output 'although accounts ran low'

printf '[invariants]\nonce = "SELECT count(*) = 1 AS ok FROM jobs GROUP BY n"\n' >>sql.toml
run 254 sql -w delivery --set 'client.read=db: SELECT n FROM jobs'
expect_output 'true or false for every row'
