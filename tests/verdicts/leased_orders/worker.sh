#!/bin/sh
# A worker that runs the statements of its mode in a loop: worker.sh DATABASE_URL MODE
free="NOT is_done AND (leased IS NULL OR leased < now() - interval '1 hour')"
[ "$2" != never-expires ] || free='NOT is_done AND leased IS NULL'
while true; do
  case $2 in
    skips) echo 'UPDATE orders SET is_done = true WHERE n % 10 <> 0; SELECT pg_sleep(0.2);' ;;
    counts) echo 'UPDATE stats SET total = least(total + 1, (SELECT count(*) FROM orders)); SELECT pg_sleep(1);' ;;
    one-by-one) echo 'UPDATE orders SET is_done = true WHERE n = (SELECT min(n) FROM orders WHERE NOT is_done); SELECT pg_sleep(1);' ;;
    starts-late) echo "UPDATE orders SET leased = now(), is_done = n % 10 <> 0 WHERE leased IS NULL AND at < now() - interval '8 s'; SELECT pg_sleep(0.2);" ;;
    ticks) echo 'UPDATE stats SET ticks = ticks + 1; SELECT pg_sleep(1);' ;;
    *)
      echo "WITH t AS (UPDATE orders SET leased = now() WHERE $free RETURNING n) SELECT n INTO TEMP mine FROM t;"
      echo 'SELECT pg_sleep(0.5); UPDATE orders SET is_done = true WHERE n IN (TABLE mine); DROP TABLE mine;'
      ;;
  esac
done | psql --quiet --output=/dev/null --set=ON_ERROR_STOP=1 "$1"
