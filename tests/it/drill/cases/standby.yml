version: "3.8"
services:
  standby:
    image: postgres:16
    user: postgres
    entrypoint: ["bash", "-c", "[ -f $$PGDATA/PG_VERSION ] || pg_basebackup -h primary.example.com -D $$PGDATA -R; exec postgres"]
    volumes: ["standby:/var/lib/postgresql/data"]
    deploy: { placement: { constraints: [node.hostname == two] } }
volumes: { standby: {} }
