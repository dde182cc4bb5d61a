#!/bin/bash
# Creates the swarm, and leaves the join command in the shared folder.
set -euo pipefail
docker swarm init --advertise-addr 192.168.56.10 > /dev/null
docker swarm join-token worker | grep 'docker swarm join' > /vagrant/join.sh
