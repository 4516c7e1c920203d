# shellcheck shell=bash
# A request ID does not make an invoice number unique.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 200 --seed 1)
expect_exit 0 "${run[@]}"
expect_output 'compared as whole objects'
expect_exit 0 "${run[@]}" --set 'client.generate=POST /snowflake'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /repeats'
expect_output 'data.invoiceNumber'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /measured'
expect_output 'responses have .*id'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /text'
expect_output 'differs from an earlier ID only in a time'
for form in rows wrapped-rows csv xml form batches; do
  expect_exit 2 "${run[@]}" --set "client.generate=POST /$form"
  expect_output 'client.answer'
done
expect_exit 0 "${run[@]}" --set 'client.generate=POST /tuple'
expect_exit 0 "${run[@]}" --set 'client.generate=POST /base64'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /busy' --set client.answer=id
expect_output 'retry_after.*may be errors'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /quoted' --set client.answer=id
expect_output 'ne response has the ID [0-9]+, and another'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /candidates'
expect_output 'responses have .*candidate_id'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /stamped' --set client.answer=timestamp
expect_output 'seems to name the wrong field'
expect_exit 2 "${run[@]}" --set 'client.generate=POST /desks' --set client.answer=desk
expect_output 'seems to name the wrong field'
