services:
  proxy:
    image: traefik:v3.4
    command: ["--providers.swarm=true", "--entrypoints.web.address=:80"]
    ports: ["80:80"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
    deploy:
      mode: global
      placement: { constraints: [node.role == manager] }
      update_config: { failure_action: rollback }
