# shellcheck shell=bash
# Clients that send their statements straight to a worker's database, and the ways to read it.
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration "${duration:-2s}" --rate 20 --seed 1 "${@:2}"; }
run 0 --set 'client.read=db: SELECT json_agg(n) FROM jobs'
faultrig run ./target.toml --duration 3s --seed 1 >output.txt 2>&1 || true
grep -q '"link"' runs/latest/plan.toml || fail "the default faults are not those of an application"
for read in 'array_agg(n)' "string_agg(n::text, ',')"; do
  duration=8s run 3 --set "client.read=db: SELECT $read FROM jobs"
  expect_output 'without an aggregate'
done
for read in 'DISTINCT n FROM jobs' 'n, count(*) FROM jobs GROUP BY n' 'n FROM jobs GROUP BY 1 ORDER BY 1;' \
  'n FROM jobs GROUP BY n ORDER BY min(n)' 'n FROM jobs UNION SELECT n FROM jobs'; do
  run 2 --set "client.read=db: SELECT $read"
  expect_output 'cannot show a duplicate'
done
run 0 --set 'client.read=db: SELECT n FROM (SELECT n, count(*) FROM jobs GROUP BY n) AS t, generate_series(1, t.count)'
expect_output 'may merge equal rows'
run 0 --set 'client.read=db: SELECT DISTINCT n FROM jobs' -w delivery
run 254 --set "client.add=db: INSERT INTO jobs VALUES ('{element}')"
expect_output '.element. must not stand in quotes'
run 254 --set client.protocol=postgres
expect_output 'needs protocol = "http"'

# Only an invariant that can find duplicates makes up for such a read.
printf '[invariants]\npositive = "SELECT n FROM jobs WHERE n < 0"\n' >>target.toml
run 2 --set 'client.read=db: SELECT DISTINCT n FROM jobs'
echo 'once = "SELECT n FROM jobs GROUP BY n HAVING count(*) > 1"' >>target.toml
run 0 --set 'client.read=db: SELECT DISTINCT n FROM jobs'

sed -i '/^positive = /d; s/) > 1"/) >= 1"/' target.toml
expect_exit 1 faultrig try ./target.toml
expect_output 'already broken without faults'
run 1
expect_output 'the query selects correct ones too'

sed -i '/^once = /d' target.toml
echo 'seeded = { sql = "SELECT generate_series(1, 7)", eventually = true }' >>target.toml
expect_exit 0 faultrig try ./target.toml
expect_output 'Warning: invariant .seeded. returned 7 rows .* before the first request'
sed -i '/^seeded = /d' target.toml
echo 'drains = { sql = "SELECT n FROM jobs", eventually = true }' >>target.toml
run 2 --settle 1s --set 'client.read=db: SELECT n FROM jobs WHERE false'
expect_output 'no work was seen either'
# A worker that has done none of the jobs may have a wrong address. One that leaves some is to blame.
run 2 --settle 1s
expect_output 'row was seen to leave an eventual invariant, so worker may never have worked'
sed -i.plain '/^drains/s/SELECT n FROM jobs/SELECT n > 0, count(*) FROM jobs GROUP BY 1/' target.toml
run 2 --settle 1s
expect_output 'row was seen to leave an eventual invariant'
for query in 'count(*) FROM jobs HAVING count(*) > 0' 'n FROM jobs LIMIT 3 -- a sample' \
  'mod(n, 3), count(*), min(n) FROM jobs GROUP BY 1' 'count(*), array_agg(n + 1000) FROM jobs HAVING count(*) > 0' \
  '* FROM (SELECT n > 0, count(*) FROM jobs GROUP BY 1) AS t'; do
  sed "/^drains/s/n FROM jobs/$query/" target.toml.plain >target.toml
  run 2 --settle 1s
  expect_output 'row was seen to leave an eventual invariant'
done
mv target.toml.plain target.toml
sed -i '/^drains/s/FROM jobs/& WHERE n % 2 = 0/' target.toml
run 1 --settle 1s
expect_output 'still returned'
# Unless its log shows that it cannot log in.
sed -i 's/"sleep", "600"/"sh", "-c", "echo password authentication failed; sleep 600"/' target.toml
run 2 --settle 1s
expect_output 'worker cannot use a service that it needs'
sed -i 's/password authentication failed/No module named psycopg/' target.toml
run 2 --settle 1s
expect_output 'worker lacks a module'
sed -i 's/No module named psycopg/getaddrinfo ENOTFOUND dbb/' target.toml
run 2 --settle 1s
sed -i 's/ENOTFOUND dbb/ENOTFOUND metrics.example.com/' target.toml
run 1 --settle 1s
sed -i 's/getaddrinfo ENOTFOUND metrics.example.com/connect ECONNREFUSED db:5433/' target.toml
run 2 --settle 1s
sed -i 's/db:5433/db:5432/' target.toml
run 1 --settle 1s

# A dependency that is not declared gets no link faults.
sed -i '/^drains/d; s/^depends_on = .*/environment.DB = "{db.url}"/' target.toml
run 0
expect_output 'worker uses the address of db, but does not list it'
