services:
  web:
    build: ./app
    command: sh -c "echo 'a b' && exec ./server"
    entrypoint: /entry --quiet
    environment: [A=1, B=x=y, TAG, MISSING]
    env_file: words.env
    volumes: [/cache, "data:/data:ro", "./nothing:/conf"]
    tmpfs: /tmp
    depends_on: [db]
    ports: [80, "8080:8081", "127.0.0.1:53:53/udp", "9000-9000"]
    expose: ["7000"]
    scale: 2
    links: ["db:database"]
  db:
    image: localhost:5000/team/redis@sha256:0123
volumes: {data: {}}
#= cases nodes: web-1 web-2 db
#= web build: ./app Dockerfile 
#= web entrypoint: /entry|--quiet
#= web command: sh|-c|echo 'a b' && exec ./server
#= web environment: A=1
#= web environment: B=x=y
#= web environment: FROM_FILE=one two
#= web environment: TAG=16
#= web volume:  -> /cache
#= web volume: data -> /data (ro)
#= web folder: ./nothing -> /conf
#= web needs: db started
#= web Tmpfs: {"/tmp":""}
#= web ports: 80 8081 9000 7000
#= db image: localhost:5000/team/redis@sha256:0123
#= db aliases: database
#= note 11: ports are not published; clients run inside the network
