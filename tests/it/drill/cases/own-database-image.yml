version: "3.8"
services:
  db:
    image: example/database:7
    environment: { POSTGRES_PASSWORD: x, POSTGRES_USER: postgres }
    ports: ["5432:5432"]
