name: shop
services:
  db:
    image: ${COMPOSE_PROJECT_NAME}
    command: sh -c "serve --bind $(hostname -i)"
    healthcheck: {test: "ping | grep '^PONG$'", retries: 0}
    ipc: private
    read_only: True
    ulimits: {memlock: 4294967295}
  web: {image: web, links: [db]}
#= shop nodes: db web
#= db image: shop
#= db command: sh|-c|serve --bind $(hostname -i)
#= db health: /bin/sh|-c|ping | grep '^PONG$' each 30000 ms, 90000 ms
#= db ReadonlyRootfs: true
#= db Ulimits: [{"Hard":4294967295,"Name":"memlock","Soft":4294967295}]
#= web image: web
#= web needs: db started
