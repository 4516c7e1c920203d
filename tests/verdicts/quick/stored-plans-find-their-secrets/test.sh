# shellcheck shell=bash
# The user who gave a token can run the stored plan again. Only a private file of their cache holds it.
require python3
export XDG_CACHE_HOME=$PWD/cache
mkdir work
cd work || exit
faultrig init python >/dev/null
sed -i '1a options.cluster_token = "default"' target.toml
for token in Birch2718 Maple3141; do
  expect_exit 0 faultrig run ./target.toml --backend sim --seed 1 --duration 1s --set target.cluster_token=$token
done
first=$(echo runs/0001-*)
expect_exit 0 faultrig replay "$first"
expect_exit 0 faultrig run --plan "$first/plan.toml"
! grep -r -e Birch2718 -e Maple3141 . || fail "a token was stored with the runs"

id=$(sed -n 's/.*{secret:FAULTRIG_TARGET_CLUSTER_TOKEN@\(.*\)}.*/\1/p' "$first/plan.toml")
file=$XDG_CACHE_HOME/faultrig/secrets/$id/secret
[ "$(cat "$file")" = Birch2718 ] || fail "the first plan does not refer to the first token"
[ "$(stat -c %a "$file" "${file%/*/*}" | xargs)" = "600 700" ] || fail "others can read the token"

# Another host has no such file, and takes the variable. So does a plan without the ID.
rm "$file"
expect_exit 254 faultrig replay "$first"
expect_output "variable FAULTRIG_TARGET_CLUSTER_TOKEN, which is not set"
export FAULTRIG_TARGET_CLUSTER_TOKEN=Birch2718
expect_exit 0 faultrig replay "$first"
sed -i "s/@$id//" "$first/plan.toml"
expect_exit 0 faultrig replay "$first"
