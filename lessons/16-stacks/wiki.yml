services:
  app:
    image: nginx:1.27
    ports: ["8040:80"]
    networks: [front]
    deploy:
      replica: 2
  db:
    image: redis:7
     networks: [back]
networks:
  front:
  back:
