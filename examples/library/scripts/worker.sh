#!/bin/bash
set -euo pipefail
bash /vagrant/join.sh
