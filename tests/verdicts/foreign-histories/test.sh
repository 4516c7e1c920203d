# shellcheck shell=bash
# Histories of other tools that need more than pairing invocations with completions.
expect_exit 1 faultrig check --consistency causal completions_only_causal.edn
expect_exit 1 faultrig check --consistency sequential completions_only_causal.edn
expect_exit 254 faultrig check completions_only_causal.edn # linearizability needs invocations
sed 's/\[:a nil\]/[:a 1]/' completions_only_causal.edn >causal.edn
expect_exit 0 faultrig check --consistency causal causal.edn

expect_exit 1 faultrig check elle_explains_real_time.txt
grep -v However elle_explains_real_time.txt >without_edge.txt
expect_exit 2 faultrig check without_edge.txt

expect_exit 0 faultrig check index_never_filled_in.jsonl
sed '$s/"value":4/"value":5/' index_never_filled_in.jsonl >wrong_read.jsonl
expect_exit 1 faultrig check wrong_read.jsonl

expect_exit 0 faultrig check --checker total-queue queue_drain_of_rabbitmq.edn
sed '8,9d' queue_drain_of_rabbitmq.edn >lost.edn
expect_exit 1 faultrig check --checker total-queue lost.edn
sed 's/:exhausted/[1 2]/' queue_drain_of_rabbitmq.edn >listed.edn
expect_exit 0 faultrig check --checker total-queue listed.edn

expect_exit 0 faultrig check write_completes_with_version.edn
{
  sed 's/:index [0-9], //' write_completes_with_version.edn
  echo '{:type :invoke, :process 0, :f :write, :value "b"}'
  echo '{:type :ok, :process 0, :f :write, :value {:text "b", :rev 2}}'
  echo '{:type :invoke, :process 1, :f :read, :value nil}'
  echo '{:type :ok, :process 1, :f :read, :value {:text "a", :rev 1}}'
} >stale.edn
expect_exit 1 faultrig check stale.edn
# The read may show the write whose outcome is unknown.
sed -e '6s/.*/{:type :info, :process 0, :f :write, :value "b"}/' -e '$s/"a", :rev 1/"b", :rev 2/' stale.edn >unknown.edn
expect_exit 2 faultrig check unknown.edn

# A log in the layout of 2014 may have keys.
printf 'INFO  jepsen.util - 0\t%s\t%s\t%s\n' :invoke :write '[0 1]' :ok :write '[0 1]' :invoke :write '[1 2]' \
  :ok :write '[1 2]' :invoke :read '[0 nil]' :ok :read '[0 1]' >keyed.log
expect_exit 0 faultrig check keyed.log
sed -i '$s/0 1/0 2/' keyed.log
expect_exit 1 faultrig check keyed.log

# With any-start, each key may have an initial value of its own.
printf '{:type %s, :f :txn, :process 0, :value [%s]}\n' :invoke '[:r 1 nil] [:w 1 100]' :ok '[:r 1 5] [:w 1 100]' \
  :invoke '[:r 1 nil] [:r 2 nil]' :ok '[:r 1 100] [:r 2 6]' >started.edn
expect_exit 1 faultrig check started.edn
expect_exit 0 faultrig check started.edn --assume any-start
sed -i '$s/1 100/1 5/' started.edn
expect_exit 1 faultrig check started.edn --assume any-start

# Of two keys that are not linearizable, the one with a short counterexample is shown.
call() { printf '{:type %s, :f :%s, :process 0, :key "%s", :value %s}\n' :invoke "$1" "$2" "$3" :ok "$1" "$2" "$4"; }
{
  for number in {1..30}; do call append long "\"$number,\"" "\"$number,\""; done
  call get long nil "\"$(printf '%s,' {1..29})\""
  call put short '"a"' '"a"'
  call get short nil '""'
} >two_keys.edn
expect_exit 1 faultrig check two_keys.edn --model kv-map --initial '""'
expect_output 'A stale read: key "short"'
