#!/usr/bin/env bash
# Runs a benchmark on this machine. Data is written to target/bench and removed by the next run.
#   bench.sh alternatives [NAME=VALUE ...] Muster beside what a team would run instead; needs redis-server and initdb on the PATH
#       tables=http,collections,cache,jobs,workflows,start
#       systems=muster,redis,postgresql,zookeeper,db_scheduler,db_scheduler_standbys,dbos,dbos_standbys,hazelcast,plain
#       rounds=3 seconds=30 warm-up=100          the seconds of a sample, and of each system's warm-up
#       flag=-Dbench.keys=1000                   the number of keys in the tables collections and cache
#       port=24000 flag=FLAG                     the first of 13 ports, and a flag for each JVM; flag may be repeated
#   bench.sh http [NAME=VALUE ...] the table http: one Helidon resource on each store, and the rate of a cold cluster
#   bench.sh loop [NAME=VALUE ...] saturated rates of a bean beside SOFAJRaft, with callers in a loop on the leader
#       systems=bean,keyed,jraft                 also jraft_batched, baseline_bean and baseline_keyed; those with keys only write
#       loads=writes,mixed                       also cloud_writes and cloud_mixed
#       callers=256 rounds=3 seconds=30          callers may be a list
#       warm-up=80 flag=FLAG                     the most seconds for each cluster, and a flag for each node; flag may be repeated
#   bench.sh overload [write,disk,http [secs]] 1, 2 and 4 times the capacity, beside SOFAJRaft; writes a table and a chart
#   bench.sh switch [KIND=RECORDS ...] longest write, pause and heap while a changed write is rolled out and back
#   bench.sh capture [entries]   CPU time to capture, write and read the state of a bean
#   bench.sh groups [N]          cost of many idle groups: elections, CPU, memory and failover
#   bench.sh capacity            heap of nodes, shards, entities and workflows
#   bench.sh keys [writes [entity calls]] heap, write rate and restart of a node with a day of idempotency keys
#   bench.sh day [rate [heap MiB [result chars]]] a day of 1,000 keyed writes a second: heap, snapshots, restart after a crash
#   bench.sh heap [secs [heap MiB [FLAG ...]]] saturating writes with 60 % of the heap live: refusals, elections, forced collections
#   bench.sh clients             cost of 500 idle clients
#   bench.sh growth [closed [fill secs [waits]]] a workflow with many long waits; a restart with many closed workflows
#   bench.sh soak [jobs [in flight]] three node processes with default limits take three million jobs; exits 1 unless they stay steady
# http, loop and overload need Linux, and the last two also cc.
# The flags -Dbench.rows=N and -Dbench.interval=N set the size of the state and the writes between two snapshots of loop.
# The systems whose names begin with baseline run another build of Muster: set BENCH_BASELINE to its class path.
# The nodes log to target/bench.log. To profile every process, set JDK_JAVA_OPTIONS=-XX:StartFlightRecording:filename=DIRECTORY.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || { echo "Muster needs a JDK 25 or newer and found none: install one, or set JAVA_HOME to it." >&2; exit 1; }
export JAVA_HOME
cd "$root"
[ "${1:-}" != http ] || set -- alternatives tables=http rounds=5 seconds=3 warm-up=150 "${@:2}"
# Redisson and SOFAJRaft need different versions of Netty, so no class path has both.
without=-DexcludeScope=provided
[ "${1:-}" != alternatives ] || without=-DexcludeArtifactIds=netty-all
mvn --batch-mode --quiet -Pbench,quick -pl muster-bench -am dependency:build-classpath -Dmdep.outputFile=target/bench.classpath "$without" compile >&2
if [[ ${1:-} == overload && ${2:-http} == *http* || ${1:-} == alternatives && ($* != *tables=* || $* == *http*) ]]; then
    mvn --batch-mode --quiet -Pquick -pl muster-helidon-example -am package >&2
fi
classpath=$here/target/classes:$root/muster-services/target/classes:$root/muster-testing/target/classes:$root/muster-node/target/classes:$root/muster-core/target/classes:$(cat "$here/target/bench.classpath")
flags=-Xmx2g
case "${1:-}" in
    loop) program=compare.LoopComparison; flags=-Xmx64m ;;
    overload) program=compare.OverloadComparison; flags="-Xmx2g -XX:+UseParallelGC" ;;
    alternatives) program=alternatives.AlternativesBenchmark; flags=-Xmx64m ;;
    switch) program=SwitchBenchmark; flags=-Xmx64m ;;
    capture) program=StateSpeed; flags=-Xmx4g ;;
    groups) program=GroupsBenchmark ;;
    clients) program=ClientsBenchmark ;;
    growth) program=WorkflowGrowthBenchmark; flags=-Xmx4g ;;
    capacity) program=CapacityBenchmark; flags="-Xmx1g -XX:+UseSerialGC -XX:MarkSweepAlwaysCompactCount=1" ;;
    keys) program=KeysBenchmark; flags=-Xmx1434m ;;
    day) program=KeyDayBenchmark; flags=-Xmx64m ;;
    heap) program=HeapBenchmark; flags=-Xmx64m ;;
    soak) program=SoakBenchmark; flags="-Xmx128m -XX:+UseSerialGC" ;;
    *) echo "Unknown benchmark '${1:-}'. The first lines of $0 list the benchmarks." >&2; exit 2 ;;
esac
case "${1:-}" in
    loop | overload) cc -O2 -Wall -shared -fPIC -o "$here/target/delays.so" "$here/src/main/c/delays.c" -ldl -lpthread ;;
esac
# The pattern is relative, because this file is read as Latin-1.
cat >"$here/target/logging.properties" <<PROPERTIES
handlers=java.util.logging.FileHandler
java.util.logging.FileHandler.pattern=muster-bench/target/bench.log
java.util.logging.FileHandler.formatter=java.util.logging.SimpleFormatter
PROPERTIES
# shellcheck disable=SC2086 # The flags are several words.
exec "$JAVA_HOME/bin/java" $flags -Djava.util.logging.config.file="$here/target/logging.properties" -Dorg.jboss.logging.provider=jdk \
    -Dbench.delays="$here/target/delays.so" -Dslf4j.internal.verbosity=ERROR -cp "$classpath" "io.muster.bench.$program" "$here/target/bench" "${@:2}"
