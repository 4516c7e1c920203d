# shellcheck shell=bash
# Pairs of a key and a value are found wherever they are, and only there. A damaged file is never valid.
index=0
json() {  # json F INVOKED COMPLETED [FIELDS]
  for event in "invoke:$2" "ok:$3"; do
    echo "{\"index\":$index,\"time\":$index,\"type\":\"${event%%:*}\",\"process\":0,\"f\":\"$1\",\"value\":${event#*:}${4:-}}"
    index=$((index + 1))
  done
}
edn() {  # edn PROCESS F INVOKED COMPLETED [FIELDS]
  echo "{:type :invoke, :f :$2, :value $3, :process $1${5:-}}"
  echo "{:type :ok, :f :$2, :value $4, :process $1}"
}

{ json write '[1,5]' '[1,5]' && json write '[2,6]' '[2,6]' && json read '[1,null]' '[1,5]'; } >pairs.jsonl
expect_exit 0 faultrig check pairs.jsonl
json read '[2,null]' '[2,5]' >>pairs.jsonl
expect_exit 1 faultrig check pairs.jsonl

{
  edn 0 write '[1 2]' '[1 2]' && edn 0 cas '[[1 2] [3 4]]' '[[1 2] [3 4]]' && edn 0 read nil '[3 4]'
} >points.edn
expect_exit 0 faultrig check points.edn

{
  edn 0 write '[1 5]' '[1 5]' && edn 0 write '[2 6]' '[2 6]' && edn 0 cas '[1 [5 7]]' '[1 [5 7]]'
  edn 0 read nil '[1 7]' && edn 0 read nil '[2 6]'
} >key_in_result.edn
expect_exit 0 faultrig check key_in_result.edn
edn 0 read nil '[1 5]' >>key_in_result.edn
expect_exit 1 faultrig check key_in_result.edn

{
  edn 0 write '[1 5]' '[1 5]' ', :key 9'
  for _ in 1 2 3 4 5; do edn 0 write '[2 6]' '[2 6]' && edn 0 read '[1 nil]' '[1 5]'; done
} >stray_key.edn
expect_exit 254 faultrig check stray_key.edn
expect_output 'stray_key.edn:1: this event has a key field'

# Line 6 has the only stale read.
{ edn 0 write 1 1 && edn 0 write 2 2 && edn 1 read nil 1 && edn 0 read nil 2; } >stale.edn
expect_exit 1 faultrig check stale.edn
for damage in '6s/, :f.*//' '6s/.*:read,//' '6s/.*/\x00\x00\x00/' '6s/:ok.*:value/\x00\x00/' '5,6s/.*/\x00/'; do
  sed "$damage" stale.edn >damaged.edn
  faultrig check damaged.edn >output.txt 2>&1 && fail "the file is valid after $damage"
  expect_no_output INVALID
done
# Other text between events is no damage.
sed '6s/:value 1/:value 2/; 4a the second write is done {see the log}' stale.edn >annotated.edn
expect_exit 0 faultrig check annotated.edn
