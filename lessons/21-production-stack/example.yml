# Another application, with the keys that shop.yml lacks.
services:
  web:
    image: httpd:2.4
    ports: ["8090:80"]
    # A task gets requests once this command has succeeded in it.
    # After three failures in a row, Swarm replaces the task.
    healthcheck:
      test: bash -c 'echo > /dev/tcp/localhost/80'
      interval: 5s
      # Failures do not count while the server starts.
      start_period: 10s
    deploy:
      replicas: 2
      update_config:
        # Stop an old task only when its replacement is healthy.
        order: start-first
        # By default, a failed update only pauses.
        failure_action: rollback
  store:
    image: mariadb:11
    # A secret is a file in /run/secrets.
    secrets: [root_password]
    environment:
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/root_password
    # A named volume outlives its task: NAME:FOLDER.
    volumes: ["articles:/var/lib/mysql"]
    deploy:
      # The volume stays on its node, so the task must stay too.
      placement:
        constraints: [node.hostname == w3]
# Secrets and volumes are also declared at the top level.
secrets:
  root_password:
    # Create it first:
    #   printf TEXT | docker secret create root_password -
    external: true
volumes:
  articles:
