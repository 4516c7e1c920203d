# shellcheck shell=bash
# A `within_ms` below the default wait is enforced too.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --rate 40 --seed 1)
counter=(-w counter --set 'client.add=POST /add/{delta}' --set 'client.read=GET /sum')
expect_exit 0 "${run[@]}"
expect_exit 1 "${run[@]}" --set workload.within_ms=2000
expect_exit 0 "${run[@]}" "${counter[@]}" --set workload.within_ms=9000
expect_exit 1 "${run[@]}" "${counter[@]}" --set workload.within_ms=2000

# Unless faultrig itself was stalled during that wait.
: >output.txt
"${run[@]}" --set workload.within_ms=2000 >output.txt 2>&1 &
timeout 60 sh -c 'until grep -q "^final reads" output.txt; do sleep 0.05; done' || fail "no final reads"
child=$!  # its innermost process runs the clients
while next=$(cut -d' ' -f1 "/proc/$child/task/$child/children") && grep -qsx faultrig "/proc/$next/comm"; do child=$next; done
kill -STOP "$child"
sleep 2.5
kill -CONT "$child"
wait $! && status=0 || status=$?
[ "$status" = 2 ] || fail "exit code $status instead of 2"
expect_output 'within_ms. was not checked'
