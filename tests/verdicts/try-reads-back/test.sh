# shellcheck shell=bash
# `try` reads back what it wrote, and shows the HTTP exchange.
# shellcheck source=/dev/null
. applications/functions.sh
expect_exit 0 faultrig try ./applications/orders.toml
expect_output '> POST /orders/user-2 .*ok: read \[2'
expect_exit 1 faultrig try ./applications/orders.toml --set client.answer=misspelled
expect_exit 1 faultrig try ./applications/orders.toml --set 'client.answer=orders.*.ids'
expect_output 'client.answer'
