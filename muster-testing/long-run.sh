#!/usr/bin/env bash
# Runs randomized simulations for a number of simulated hours: long-run.sh HOURS [FROM_SEED].
# Prints progress every minute and a final table, also saved to target/long-run.md. Exits with 1 if any seed failed.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || { echo "Muster needs a JDK 25 or newer and found none: install one, or set JAVA_HOME to it." >&2; exit 1; }
export JAVA_HOME
[ $# -ge 1 ] || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
cd "$root"
mvn --batch-mode --quiet -DskipTests -pl muster-testing -am compile
mvn --batch-mode --quiet -pl muster-testing -am dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=runtime compile >/dev/null
# Copy the classes so that another build cannot replace them during a long run.
rm -rf "$here/target/long-run"
mkdir -p "$here/target/long-run"
cp -r "$here/target/classes/." "$root/muster-node/target/classes/." "$root/muster-core/target/classes/." "$here/target/long-run"
# The simulator creates mostly short-lived objects, so a large young generation means fewer GC pauses.
exec "$JAVA_HOME/bin/java" -XX:+UseParallelGC -Xms6g -Xmx6g -Xmn5g -XX:+UseTransparentHugePages -cp "$here/target/long-run:$(cat "$here/target/bench.classpath")" io.muster.testing.LongRun "$1" "${2:-0}" "$here/target/long-run.md"
