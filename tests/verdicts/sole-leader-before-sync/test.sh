# shellcheck shell=bash
# A sole voter may log that it leads before it has stored the term, but may not forget a term in
# which it has served.
expect_exit 0 faultrig run ./target.toml --plan plan.toml --seed 1
sed -i 's/^os.write(terms.*//; s/^term = .*/term = 3 if os.path.exists(sys.argv[1] + "\/log") else 7/' node.py
expect_exit 1 faultrig run ./target.toml --plan plan.toml --seed 1
expect_output 'The term of n1 fell from 8 to 3 in a restart'
