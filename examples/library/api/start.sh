#!/bin/sh
# Swarm starts services in any order, so wait for the database.
for attempt in $(seq 15); do
  if nc -z -w 2 "$DB_HOST" 5432; then
    exec python app.py
  fi
  sleep 2
done
echo "giving up on the database after $attempt attempts" >&2
exit 1
