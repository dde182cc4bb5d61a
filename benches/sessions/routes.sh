#!/bin/sh
# A drill of Traefik with SIZE applications behind it, and the verification of its fixes.
# superlinear: each application has an experiment, and each experiment simulates all the applications.
set -eu
cat >stack.yml <<'END'
services:
  traefik:
    image: traefik:v3.6.2
    command: ["--providers.swarm=true", "--providers.swarm.exposedbydefault=false", "--entrypoints.web.address=:80"]
    ports: ["80:80"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    deploy: { placement: { constraints: [node.role==manager] } }
END
for i in $(seq "$SIZE"); do
  cat >>stack.yml <<END
  app$i:
    image: shop/app$i:1
    deploy:
      replicas: 2
      labels:
        - traefik.enable=true
        - traefik.http.routers.a$i.rule=Host(\`a$i.example.com\`)
        - traefik.http.services.a$i.loadbalancer.server.port=80
END
done
printf 'networks:\n  default: { ipam: { config: [{ subnet: 10.20.0.0/16 }] } }\n' >>stack.yml
"$@" drill stack.yml --jobs 1 --seeds 1..1
