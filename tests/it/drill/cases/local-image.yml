version: "3.8"
services:
  web:
    image: shop-web:latest
    build: .
    ports: ["80:80"]
    deploy: { replicas: 2 }
