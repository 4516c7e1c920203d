# shellcheck shell=bash
# Reading row IDs by mistake gives no verdict, even if the table has rows or its sequence has a gap.
# shellcheck source=/dev/null
. applications/functions.sh
ids=(--set 'client.answer=orders.*.row')
orders 3 own-rows "${ids[@]}" --duration 8s
expect_output 'row IDs'
orders 2 rows-from-2 "${ids[@]}" -w set
expect_output 'row IDs'
for first in 2 3 8; do
  orders 2 "rows-from-$first" "${ids[@]}" --set workload.within_ms=500
  expect_output 'row IDs'
  try=(faultrig try ./applications/orders.toml --set "target.mode=rows-from-$first")
  expect_exit 1 "${try[@]}" "${ids[@]}"
  expect_output 'row IDs'
  expect_exit 0 "${try[@]}"
done
