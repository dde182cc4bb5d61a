services:
  proxy:
    image: traefik:v3.6
    command: ["--entrypoints.tls.address=:443", "--certificatesresolvers.le.acme.tlschallenge=true", "--certificatesresolvers.le.acme.storage=/acme/acme.json"]
    ports: ["443:443"]
    volumes: ["acme:/acme"]
    deploy: { mode: global, placement: { constraints: [node.role == manager] } }
volumes: { acme: {} }
