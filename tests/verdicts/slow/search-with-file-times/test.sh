# shellcheck shell=bash
# A correct server compares the time with that of a heartbeat file, as gunicorn does.
expect_exit 0 faultrig run ./target.toml --search --faults none --rate 30 --duration 20s --seeds 1..2 --threads 1
