name: shop
services:
  db: {image: "${COMPOSE_PROJECT_NAME}/db"}
#= store nodes: db
#= db image: store/db
