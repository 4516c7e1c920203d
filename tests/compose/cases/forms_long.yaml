services:
  web:
    build:
      context: .
      dockerfile: docker/Dockerfile
      target: release
      args: {VERSION: "1.10", TAG: null}
    command: ["./server", "--price", "$$5"]
    environment: {NUMBER: 5, YES: true, NOTHING: "", TAG: }
    env_file:
      - path: missing.env
        required: false
    volumes:
      - {type: volume, source: data, target: /data}
      - {type: bind, source: ./conf, target: /conf, read_only: true}
      - {type: tmpfs, target: /scratch, tmpfs: {size: 64mb}}
    deploy: {replicas: 3, resources: {limits: {cpus: "0.5"}}}
    ports: [{target: 80, published: 8080}]
    networks:
      front: {aliases: [shop, www]}
      back: {ipv4_address: 10.5.0.4}
    hostname: web-host
    user: "1000:1000"
    working_dir: /srv
    cap_add: [NET_ADMIN]
    cap_drop: [ALL]
    ulimits: {nofile: {soft: 1024, hard: 4096}, nproc: 100}
    shm_size: 128m
    sysctls: {net.core.somaxconn: 1024, kernel.msgmax: 65536}
    read_only: true
    extra_hosts: ["old:10.77.9.9", "host.docker.internal:host-gateway"]
    labels: {a: b}
networks: {front: , back: }
volumes: {data: }
#= cases nodes: web-1 web-2 web-3
#= web build: . docker/Dockerfile release
#= web argument: TAG=16
#= web argument: VERSION=1.10
#= web command: ./server|--price|$5
#= web environment: NOTHING=
#= web environment: NUMBER=5
#= web environment: TAG=16
#= web environment: YES=true
#= web volume: data -> /data
#= web folder: ./conf -> /conf (ro)
#= web user: 1000:1000
#= web folder inside: /srv
#= web aliases: shop www web-host
#= web host: old 10.77.9.9
#= web capabilities: NET_ADMIN
#= web Tmpfs: {"/scratch":"size=67108864"}
#= web CapDrop: ["ALL"]
#= web Ulimits: [{"Hard":4096,"Name":"nofile","Soft":1024},{"Hard":100,"Name":"nproc","Soft":100}]
#= web ShmSize: 134217728
#= web Sysctls: {"kernel.msgmax":"65536"}
#= web ReadonlyRootfs: true
#= web ports: 80
#= note 15: conf does not exist, so web gets an empty folder at /conf
#= note 17: the resource limits of web are ignored
#= note 18: ports are not published; clients run inside the network
#= note 29: `net.core.somaxconn` of service web is ignored
#= note 31: service web cannot reach host.docker.internal, which is outside the run's network
#= note 21: service web cannot have the address 10.5.0.4 (the service is not a single container)
