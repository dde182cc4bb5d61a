# Remove the password from the spec of every service
services:
  proxy:
    image: nginx:1.27
    ports: ["8080:80"]
    configs:
      - source: proxy
        target: /etc/nginx/conf.d/default.conf
    deploy:
      replicas: 3
  app:
    image: shop/app:1.0
    environment:
      DB_PASSWORD: lion
    secrets: [password]
    healthcheck:
      test: curl -f localhost
      interval: 5s
      start_period: 15s
    deploy:
      replicas: 3
      update_config:
        order: start-first
        failure_action: rollback
  db:
    image: postgres:16
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    volumes: ["data:/var/lib/postgresql/data"]
    deploy:
      placement:
        constraints: [node.hostname == w1]
configs:
  proxy:
    file: proxy.conf
secrets:
  password:
    external: true
volumes:
  data:
