# shellcheck shell=bash
# All pages are read. Rows that shift between pages are not duplicates, but real ones are.
# shellcheck source=/dev/null
. applications/functions.sh
orders 0 pages --set workload.within_ms=1000 --set workload.read_weight=30
orders 1 no-keys-and-pages
