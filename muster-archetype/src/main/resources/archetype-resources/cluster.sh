#!/usr/bin/env bash
# Runs three nodes on this machine: bash cluster.sh start | stop
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
. ./find-jdk.sh
use_jdk
exec "$JAVA_HOME/bin/java" -Xmx128m -XX:TieredStopAtLevel=1 LocalCluster.java "$@"
