# shellcheck shell=bash
# The time to converge begins when the last node serves again, whenever in the final phase that is.
require python3
set=(-w set --set 'client.add=POST /set {element}' --set 'client.read=GET /set')
for settle in 2s 4s 20s; do
  expect_exit 0 faultrig run --plan plan.toml --settle $settle
  expect_exit 0 faultrig check runs/latest
  expect_exit 0 faultrig run --plan plan.toml --settle $settle "${set[@]}"
done
