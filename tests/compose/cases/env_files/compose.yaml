services:
  db:
    image: ${FIRST}:${TWICE}
    command: echo ${FROM_SHELL} ${COMPOSE_PROJECT_NAME}
    env_file: [quoted.env, {path: raw.env, format: raw}]
#= env_files nodes: db
#= db image: redis:7
#= db command: echo|16|env_files
#= db environment: ESCAPED=$TAG \q
#= db environment: MODE=fast
#= db environment: RAW=pa$word "as is" # too
#= db environment: TEXT=one
#= two three
