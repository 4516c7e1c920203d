# shellcheck shell=bash
# An eventual invariant's rows may stay the same for over 75 s while the work behind them drains.
run() {
  printf '%s\n' "$(cat target.toml)" '[invariants]' "$2" >with.toml
  expect_exit "$1" faultrig run ./with.toml --faults none --duration 3s --rate 60 "${@:3}"
}
run 0 'early = { sql = "SELECT id FROM waiting WHERE id < 90", eventually = true }
late = { sql = "SELECT id FROM waiting WHERE id >= 90", eventually = true }'
run 0 'idle = { sql = "SELECT id FROM tenants t WHERE EXISTS (SELECT 1 FROM waiting w WHERE w.id % 3 = t.id)", eventually = true }'
run 0 'shards = { sql = "SELECT id % 3 FROM waiting GROUP BY 1 HAVING count(*) > 0", eventually = true }'

# A worker that has finished some jobs has worked, even if each request leaves several rows.
sed -i 's/, 1000) AND id < 95/, 2)/' schema.sql
run 1 'steps = { sql = "SELECT id * 10 + step FROM waiting, generate_series(1, 3) step", eventually = true }' --settle 5s
run 1 'shards = { sql = "SELECT id % 3, count(*) FROM waiting WHERE id < 9 GROUP BY 1 HAVING count(*) > 0", eventually = true }'
