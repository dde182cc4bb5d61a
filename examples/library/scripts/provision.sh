#!/bin/bash
# Installs Docker on the three machines and forms the swarm.
set -e
for machine in manager01 worker01 worker02; do
  vagrant ssh $machine -c 'sudo bash /vagrant/scripts/install-docker.sh'
done
vagrant ssh manager01 -c 'sudo bash /vagrant/scripts/manager.sh'
vagrant ssh worker01 -c 'sudo bash /vagrant/scripts/worker.sh'
vagrant ssh worker02 -c 'sudo bash /vagrant/scripts/worker.sh'
