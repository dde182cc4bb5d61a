services:
  proxy:
    image: nginx:1.27
    ports: ["80:80"]
    networks: [front]
    configs:
      - source: site
        target: /etc/nginx/conf.d/default.conf
    deploy:
      placement:
        constraints: [node.role == manager]

  api:
    image: 127.0.0.1:5000/library-api:1.0
    init: true
    environment:
      DB_HOST: db
    networks: [front, back]
    deploy:
      replicas: 2
      placement:
        constraints: [node.role == worker]
    # Docker ignores this. A drill does not build the image, so it needs the port.
    x-swarmlab:
      listen: [8087]

  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: example
    networks: [back]
    volumes: ["data:/var/lib/postgresql/data"]
    deploy:
      placement:
        constraints: [node.hostname == manager01]

networks:
  front:
  back:

volumes:
  data:

configs:
  site:
    file: ./nginx.conf
