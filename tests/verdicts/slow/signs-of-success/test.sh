# shellcheck shell=bash
# Naming the field that shows success does not turn its other values into acknowledgments.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --settle 2s --rate 80 --seed 1 \
    --set "client.add=POST /$2 {element}" "${@:3}"
}
run 2 zero --set client.add_answer=data
expect_output 'may be refusals'
run 2 list --set client.add_answer=data
run 1 lies --set client.add_answer=data
run 2 words
run 2 login --set 'client.done=[302]'
expect_output 'login page'
run 2 zero -w unique_ids
expect_output 'holds no ID'
for path in word code; do
  run 2 zero -w unique_ids --set "client.generate=POST /$path"
  expect_output 'holds no ID'
done
run 1 zero -w unique_ids --set 'client.generate=POST /same'
# IDs may have more digits than a double holds.
run 0 zero -w unique_ids --set client.answer=id --set 'client.generate=POST /decimal 100000'
run 1 zero -w unique_ids --set client.answer=id --set 'client.generate=POST /decimal 50'
# Batches of three IDs overlap if they begin two apart.
run 0 zero -w unique_ids --set client.answer=ids --set 'client.generate=POST /batch 3'
run 2 zero -w unique_ids --set client.answer=ids --set 'client.generate=POST /batch 2'
expect_output 'batches of IDs'
