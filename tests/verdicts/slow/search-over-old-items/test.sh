# shellcheck shell=bash
# A search's probes are scripted, but must tolerate existing data as its other runs do.
require python3
expect_exit 0 faultrig run ./target.toml --search --seeds 1..2 --rate 30 --threads 1
