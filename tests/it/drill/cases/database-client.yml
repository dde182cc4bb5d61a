version: "3.8"
services:
  seed:
    image: mysql:8.0
    command: bash -c "/scripts/seed.sh"
    volumes: ["/srv/shop/seed.sh:/scripts/seed.sh:ro"]
    deploy: { restart_policy: { condition: none } }
  web: { image: "nginx:1.27", ports: ["80:80"] }
