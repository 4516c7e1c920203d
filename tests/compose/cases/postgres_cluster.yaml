version: "3.8"
name: shop
x-common: &common
  image: postgres:${TAG:-15}
  restart: unless-stopped
  environment: &env
    POSTGRES_PASSWORD: secret
  healthcheck:
    test: ["CMD-SHELL", "pg_isready -U postgres"]
    interval: 10s
    timeout: 5s
    retries: 5
services:
  primary:
    <<: *common
    ports: ["5432:5432"]
    volumes: [primary:/var/lib/postgresql/data]
  standby:
    <<: *common
    environment:
      <<: *env
      PRIMARY: primary
    depends_on:
      primary:
        condition: service_healthy
volumes:
  primary:
#= shop nodes: primary standby
#= primary image: postgres:16
#= primary environment: POSTGRES_PASSWORD=secret
#= primary volume: primary -> /var/lib/postgresql/data
#= primary health: /bin/sh|-c|pg_isready -U postgres each 5000 ms, 50000 ms
#= primary ports: 5432
#= primary restarts
#= standby image: postgres:16
#= standby environment: POSTGRES_PASSWORD=secret
#= standby environment: PRIMARY=primary
#= standby health: /bin/sh|-c|pg_isready -U postgres each 5000 ms, 50000 ms
#= standby needs: primary healthy
#= standby restarts
#= note 16: ports are not published; clients run inside the network
