# The stack has passed every test
services:
  proxy:
    image: nginx:1.27
    ports: [{ published: 8080, target: 80, mode: host }]
    configs:
      - source: proxy
        target: /etc/nginx/conf.d/default.conf
    deploy:
      mode: global
  app:
    image: shop/app:1.0
    environment:
      DB_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    healthcheck:
      test: [CMD, curl, --fail, "http://127.0.0.1:80/"]
      interval: 5s
      start_period: 15s
    deploy:
      mode: global
      update_config:
        delay: 5s
        failure_action: rollback
  db:
    image: postgres:16
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    volumes: ["data:/var/lib/postgresql/data"]
    deploy:
      placement:
        constraints: [node.labels.data == here]
configs:
  proxy:
    file: proxy.conf
secrets:
  password:
    file: password.txt
volumes:
  data:
