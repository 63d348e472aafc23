#!/usr/bin/env bash
# Starts a cluster of the example on this machine: run.sh [nodes], three by default. Ctrl-C stops it cleanly.
# HTTP ports are 8081, 8082, ...; cluster ports are 9993, 9994, ...; data is kept in target/cluster.
# While it runs, "run.sh client" in another terminal adds a client, on the first free HTTP port from 8091.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/../.ci/find-jdk.sh"
use_jdk
exec "$JAVA_HOME/bin/java" -Xmx128m -XX:TieredStopAtLevel=1 "$here/../config/cluster/LocalCluster.java" "$here/cluster.properties" "$@"
