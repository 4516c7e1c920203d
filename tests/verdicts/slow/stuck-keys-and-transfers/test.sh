# shellcheck shell=bash
# One key or all transfers stop working for good, or for a while. A release has a wrong path.
require python3
run=(faultrig run ./target.toml --faults none --duration 5s --rate 80 --seed 1)
bank=(-w bank --set 'client.read=GET /balances')
expect_exit 2 "${run[@]}" --set target.mode=stuck
expect_output 'key 1 could not be updated'
expect_exit 0 "${run[@]}" --set target.mode=recovers
expect_exit 2 "${run[@]}" "${bank[@]}" --set target.mode=stuck
expect_output 'although the money was there'
expect_exit 0 "${run[@]}" "${bank[@]}" --set target.mode=recovers
expect_exit 0 "${run[@]}" -w lock
expect_exit 0 faultrig try ./target.toml -w lock
expect_exit 3 "${run[@]}" -w lock --set 'client.release=POST /free/{key}/x{owner}'
expect_output 'the .release. request .* never worked'
expect_exit 2 "${run[@]}" -w lock --set 'client.release=POST /stray/{key}/{owner}'
expect_output "stayed taken after its holder's release was rejected"
expect_exit 0 "${run[@]}" -w lock --set 'target.mode="-1"'
expect_exit 2 "${run[@]}" -w lock --set 'target.mode="-2"'
expect_output 'may be refusals'
expect_exit 2 "${run[@]}" "${bank[@]}" --set target.mode=frozen
expect_output 'account 3 could not be debited'
expect_exit 0 "${run[@]}" "${bank[@]}" --set target.mode=raises
expect_exit 2 "${run[@]}" --set target.mode=closed
expect_output 'Updates stopped at'
expect_exit 0 "${run[@]}" --set target.mode=full
expect_exit 2 "${run[@]}" -w bank --settle 2s --set 'client.read=GET /rows' --set 'client.answer=*.was'
expect_output 'its balances never change, but .0.now. does'
expect_exit 1 "${run[@]}" -w delete --settle 2s --set 'client.delete=POST /keys/{key}'
expect_output 'No delete ever removed a value'
expect_exit 2 "${run[@]}" --set target.mode=hangs
expect_output 'key 1 could not be updated'
expect_exit 2 "${run[@]}" "${bank[@]}" --set target.mode=locked
expect_output 'account 3 could not be debited'
