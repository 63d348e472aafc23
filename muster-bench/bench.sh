#!/usr/bin/env bash
# Measures on this machine; needs no arguments. Data goes below target/bench and is removed at the next run.
#   bench.sh [seconds per row]   durable writes per second of three node processes
#   bench.sh recovery [GiB]      how long a node reads in a log before it takes part
#   bench.sh state [GiB]         a state that is larger than the memory: written, fetched by another node and read there
#   bench.sh simulator [seconds] how many simulated seconds a second of one core is good for
#   bench.sh groups [N]          what many groups cost that nobody calls: elections, processor, memory, the death of a node
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || { echo "Muster needs a JDK 21 or newer and found none: install one, or set JAVA_HOME to it." >&2; exit 1; }
export JAVA_HOME
cd "$root"
mvn --batch-mode --quiet -DskipTests -pl muster-bench -am compile
mvn --batch-mode --quiet -pl muster-bench -am dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=runtime compile >/dev/null
classpath=$here/target/classes:$root/muster-testing/target/classes:$root/muster-node/target/classes:$root/muster-core/target/classes:$(cat "$here/target/bench.classpath")
if [ "${1:-}" = simulator ]; then
    # a heap whose pages are there before it begins: what the system takes to find them is not the simulator's
    exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xms1g -Xmn200m -XX:+UseTransparentHugePages -XX:+AlwaysPreTouch -cp "$classpath" io.muster.bench.SimSpeed "${@:2}"
fi
program=WriteBenchmark
if [ "${1:-}" = recovery ]; then program=RecoveryBenchmark; shift; fi
if [ "${1:-}" = groups ]; then program=GroupsBenchmark; shift; fi
heap=()
if [ "${1:-}" = state ]; then program=StateBenchmark; heap=(-Xmx256m); shift; fi
exec "$JAVA_HOME/bin/java" "${heap[@]}" -cp "$classpath" "io.muster.bench.$program" "$here/target/bench" "$@"
