services:
  web:
    image: nginx:1.72
    ports: ["8010:80"]
    deploy:
      replicas: 3
  api:
    image: shop/api:2.0
    deploy:
      replicas: 2
  news:
    image: nginx:1.27
    ports: ["8020:80"]
  cart:
    image: 127.0.0.1:5000/cart:1.0
    deploy:
      mode: global
