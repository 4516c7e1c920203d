# shellcheck shell=bash
# A search's probes inject faults early. They must not turn a mistake in the setup into a finding.
require python3
expect_exit 2 faultrig run ./target.toml --set target.primary=n9 --search --seeds 1..1 --duration 2s --threads 1
expect_output '[Nn]2 and n3 never left position 0'
