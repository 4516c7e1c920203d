# The key decides whether digits are a number.
services:
  db:
    image: postgres
x-faultrig:
  protocol: postgres
  port: "5432"
  primary: true
  schema_changes: true
  user: "007"
  password: ${PIN:-012345}
  database: "true"
  unknown: ["08006"]
  crashes: {allow_patterns: ["137"], allow_status: [3]}
#= cases nodes: db
#= db image: postgres
#= clients database: "true"
#= clients password: "012345"
#= clients port: 5432
#= clients primary: true
#= clients protocol: "postgres"
#= clients schema_changes: true
#= clients unknown: ["08006"]
#= clients user: "007"
