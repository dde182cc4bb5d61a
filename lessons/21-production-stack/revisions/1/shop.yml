# shop/app listens on port 80, needs db, and includes curl.
# It reads DB_PASSWORD, or the file that DB_PASSWORD_FILE names.
# postgres reads POSTGRES_PASSWORD or POSTGRES_PASSWORD_FILE,
# and keeps its data in /var/lib/postgresql/data.
services:
  proxy:
    image: nginx:1.27
    ports: ["8080:80"]
    configs:
      - source: proxy
        target: /etc/nginx/conf.d/default.conf
  app:
    image: shop/app:1.0
    environment:
      DB_PASSWORD: tiger
  db:
    image: postgres:16
    environment:
      POSTGRES_PASSWORD: tiger
configs:
  proxy:
    file: proxy.conf
