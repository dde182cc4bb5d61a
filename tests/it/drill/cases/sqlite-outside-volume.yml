version: "3.8"
services:
  app:
    image: example/polls:1
    ports: ["8000:8000"]
    environment: { DATABASE_URL: "sqlite:////app/polls.db" }
    volumes: ["store:/app/data"]
    deploy: { placement: { constraints: [node.hostname == one] } }
volumes: { store: {} }
