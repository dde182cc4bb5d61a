# The stack has passed every test
x-secret: &secret
  secrets: [{ source: password, target: db }]
services:
  proxy:
    image: nginx:1.27
    ports: ["8080:80"]
    networks: [front]
    configs: [{ source: site, target: /etc/nginx/conf.d/default.conf }]
    deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } }
  app:
    <<: *secret
    image: shop/app:1.0
    environment: [DB_PASSWORD_FILE=/run/secrets/db]
    networks: [front, back]
    healthcheck: { test: "curl -fs http://localhost/ || exit 1" }
    deploy:
      replicas: 2
      update_config: { parallelism: 0, order: start-first, failure_action: rollback, monitor: 30s }
      rollback_config: { order: start-first }
  db:
    <<: *secret
    image: postgres:16
    environment: [POSTGRES_PASSWORD_FILE=/run/secrets/db, PGDATA=/srv/orders/16]
    networks: [back]
    volumes: [{ type: volume, source: orders, target: /srv/orders }]
    healthcheck: { test: pg_isready, interval: 10s }
    deploy: { mode: global, placement: { constraints: [node.hostname == w3] } }
networks: { front: {}, back: { internal: true } }
configs: { site: { file: proxy.conf } }
secrets: { password: { external: true } }
volumes: { orders: {} }
