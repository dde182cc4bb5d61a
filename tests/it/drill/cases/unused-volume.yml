services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: x }
    volumes: ["data:/var/lib/postgres/data"]
  queue:
    image: redis:7
    volumes: ["queue:/srv/redis"]
volumes: { data: {}, queue: {} }
