# shellcheck shell=bash
# A large file is checked in columns. The result is that of standard input, on any number of threads.
require python3
check_all_ways() { # CODE FLAG...
  local code=0
  faultrig check - "${@:2}" <history.edn 2>/dev/null | sed 's/^[^:]*: //' >expected.txt || code=$?
  [ "$code" = "$1" ] || fail "standard input gave exit code $code"
  for threads in 1 3; do
    expect_exit "$1" faultrig check history.edn --threads $threads "${@:2}"
    grep -v '^warning' output.txt | sed 's/^[^:]*: //' | diff expected.txt - || fail "another result"
  done
}
for workload in register append; do
  flags=()
  [ $workload = register ] || flags=(--consistency strict-serializable)
  python3 generate.py $workload correct >history.edn
  check_all_ways 0 "${flags[@]}"
  expect_output 'valid \(8,?000 operations'
  python3 generate.py $workload stale >history.edn
  check_all_ways 1 "${flags[@]}"
  expect_output 3999
done
# --initial also applies to a key that first appears at the end.
read_new_key() {
  python3 generate.py append correct | sed 's/\(:r [0-9]* \)\[/\1[0 /' >history.edn
  echo "{:type :invoke, :f :txn, :process 1, :value [[:r 9999 nil]]}" >>history.edn
  echo "{:type :ok, :f :txn, :process 1, :value [[:r 9999 $1]]}" >>history.edn
}
read_new_key '[0]'
check_all_ways 0 --initial '[0]'
read_new_key '[]'
check_all_ways 1 --initial '[0]'
