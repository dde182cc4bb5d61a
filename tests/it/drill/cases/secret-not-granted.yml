services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD_FILE: /run/secrets/pw }
    volumes: ["data:/var/lib/postgresql/data"]
    deploy: { placement: { constraints: [node.hostname == m1] } }
volumes: { data: {} }
secrets: { pw: { external: true } }
