#!/usr/bin/env bash
# Runs a benchmark on this machine. Data is written to target/bench and removed by the next run.
#   bench.sh [seconds per row]   durable writes per second of three node processes
#   bench.sh recovery [GiB]      time for a node to open its log
#   bench.sh state [GiB]         time to write, fetch and restore a state larger than the heap
#   bench.sh simulator [seconds] simulated seconds per second on one core
#   bench.sh groups [N]          cost of many idle groups: elections, CPU, memory and failover
#   bench.sh divergence          write throughput with and without the comparison of replicas
#   bench.sh capacity            heap of nodes, shards, entities and workflows
#   bench.sh tls [rounds [secs]] write throughput with and without TLS
#   bench.sh services [rounds [secs]] map and lock against a replicated bean; idle locks and schedules
#   bench.sh entities [rounds [secs]] persisted entity calls against plain writes
#   bench.sh workflows [rounds [secs]] workflows against DBOS on PostgreSQL; cost of open workflows
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || { echo "Muster needs a JDK 21 or newer and found none: install one, or set JAVA_HOME to it." >&2; exit 1; }
export JAVA_HOME
cd "$root"
modules=(-pl muster-bench -am)
if [ "${1:-}" = workflows ]; then modules+=(-Pdbos); fi
mvn --batch-mode --quiet -DskipTests "${modules[@]}" compile
mvn --batch-mode --quiet "${modules[@]}" dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=runtime compile >/dev/null
classpath=$here/target/classes:$root/muster-services/target/classes:$root/muster-testing/target/classes:$root/muster-node/target/classes:$root/muster-core/target/classes:$(cat "$here/target/bench.classpath")
if [ "${1:-}" = simulator ]; then
    # Pre-touch the heap so that page faults are not counted as simulator time.
    exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xms1g -Xmn200m -XX:+UseTransparentHugePages -XX:+AlwaysPreTouch -cp "$classpath" io.muster.bench.SimSpeed "${@:2}"
fi
program=WriteBenchmark
if [ "${1:-}" = recovery ]; then program=RecoveryBenchmark; shift; fi
if [ "${1:-}" = groups ]; then program=GroupsBenchmark; shift; fi
if [ "${1:-}" = divergence ]; then program=DivergenceBenchmark; shift; fi
if [ "${1:-}" = tls ]; then program=TlsBenchmark; shift; fi
if [ "${1:-}" = services ]; then program=ServicesBenchmark; shift; fi
if [ "${1:-}" = entities ]; then program=EntityBenchmark; shift; fi
heap=()
if [ "${1:-}" = workflows ]; then program=DbosWorkflows; heap=(-Xmx2g); shift; fi
if [ "${1:-}" = capacity ]; then program=CapacityBenchmark; heap=(-Xmx1g -XX:+UseSerialGC -XX:MarkSweepAlwaysCompactCount=1); shift; fi
if [ "${1:-}" = state ]; then program=StateBenchmark; heap=(-Xmx256m); shift; fi
exec "$JAVA_HOME/bin/java" "${heap[@]}" -cp "$classpath" "io.muster.bench.$program" "$here/target/bench" "$@"
