include: [more.yml]
services:
  web:
    extends: {file: more.yml, service: db}
    user: web
#! does not support `include`; install Docker Compose
