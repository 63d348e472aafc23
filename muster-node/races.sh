#!/usr/bin/env bash
# Tests the lock-free classes with jcstress: races.sh [jcstress options]. The default is a quick three-minute run.
# Exits with 1 if a forbidden outcome was observed.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || { echo "Muster needs a JDK 21 or newer and found none: install one, or set JAVA_HOME to it." >&2; exit 1; }
export JAVA_HOME
cd "$root"
mvn --batch-mode --quiet -DskipTests -Praces -pl muster-node -am compile dependency:build-classpath -Dmdep.outputFile=target/races.classpath
out=$here/target/races
rm -rf "$out"
mkdir -p "$out"
classpath=$here/target/classes:$root/muster-core/target/classes:$(cat "$here/target/races.classpath")
"$JAVA_HOME/bin/javac" -proc:full -cp "$classpath" -d "$out" $(find "$here/src/races/java" -name '*.java')
cd "$out"
[ $# -gt 0 ] || set -- -m quick
exec "$JAVA_HOME/bin/java" -cp "$out:$classpath" org.openjdk.jcstress.Main "$@"
