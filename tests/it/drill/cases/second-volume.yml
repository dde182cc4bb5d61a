version: "3.8"
services:
  app:
    image: example/shop:1
    ports: ["80:80"]
    volumes: ["a_thumbnails:/srv/thumbnails", "uploads:/srv/uploads"]
    deploy: { replicas: 2 }
volumes: { a_thumbnails: {}, uploads: {} }
