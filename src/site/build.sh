#!/usr/bin/env bash
# Builds the manual and the Javadoc as a static site in target/manual. It needs a JDK, Maven and Node.js 26.
#   build.sh --serve           also serves it on http://127.0.0.1:4173
#   SITE_BASE=/muster/ ...     for a site that is not at the root of its host
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=.ci/find-jdk.sh
. .ci/find-jdk.sh
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || { echo "Muster needs a JDK 25 or newer and found none: install one, or set JAVA_HOME to it." >&2; exit 1; }
command -v npm >/dev/null || { echo "The site needs Node.js 26 or newer with npm: install it." >&2; exit 1; }
export JAVA_HOME

(cd src/site && npm ci --ignore-scripts --no-audit --no-fund && npx vitepress build)

mvn --batch-mode --quiet -Pquick -pl muster-cdi,muster-testing -am compile dependency:build-classpath \
    -Dmdep.outputFile=target/javadoc.classpath
# The packages that are API as a whole, and the test kit. Temporal's one interface would need its whole SDK.
packages=$(sed -n '/temporal/d; s/\.\*$//p' config/api/roots.txt)
# shellcheck disable=SC2086 # The packages are several words.
"$JAVA_HOME/bin/javadoc" -quiet -Xdoclint:none -notimestamp -encoding UTF-8 -d target/manual/apidocs -doctitle Muster -windowtitle Muster \
    -sourcepath "$(printf '%s/src/main/java:' muster-{core,node,services,cdi,testing})" \
    -classpath "$(paste -d: muster-{cdi,testing}/target/javadoc.classpath)" $packages io.muster.testing

echo "The site is in target/manual."
if [ "${1:-}" = --serve ]; then exec "$JAVA_HOME/bin/jwebserver" -b 127.0.0.1 -p 4173 -o none -d "$PWD/target/manual"; fi
