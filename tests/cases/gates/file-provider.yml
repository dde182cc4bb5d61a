version: "3.8"
services:
  proxy:
    image: traefik:v3.6
    command: [--providers.docker, --providers.docker.exposedbydefault=false, "--entrypoints.web.address=:80", --providers.file.directory=/etc/traefik/dyn]
    ports: ["80:80"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    deploy:
      placement: { constraints: [node.role == manager] }
  web:
    image: nginx:1.27
    deploy:
      labels:
        traefik.enable: "true"
        traefik.http.routers.web.rule: Host(`shop.example.com`)
        traefik.http.services.web.loadbalancer.server.port: "80"
