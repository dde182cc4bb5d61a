version: "3.8"
services:
  web:
    image: nginx:1.27
    ports: ["80:80"]
    volumes: ["certs:/app/certs:ro"]
volumes: { certs: {} }
