#!/usr/bin/env bash
# Shows a bug of the track record as it was: before-mend.sh COMMIT WHAT
#   COMMIT  that mended it
#   WHAT    shows it: a test, as Class or Class#method, or the number of a seed
# A seed runs at the commit before. A test is taken from that commit (or, if it came later, from the one that brought it)
# and runs with the mend taken out of the production classes. Either must fail. Nothing of the present tree is touched.
# If there is a src/test/bugs/COMMIT-Class.method.patch, only that is applied, and the test must pass before it.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
refuse() { echo "$1" >&2; exit 2; }
[ -n "$JAVA_HOME" ] || refuse "Muster needs a JDK 21 or newer and found none: install one, or set JAVA_HOME to it."
export JAVA_HOME
[ $# -eq 2 ] || refuse "$(sed -n '2,7s/^# //p' "$0")"
cd "$root"
mend=$(git rev-parse --verify --quiet "$1^{commit}") || refuse "no such commit here: $1"

# the libraries of all tests up to those of muster-cdi, and what runs one of them without Maven
libraries=$here/target/before-mend
if [ ! -f "$libraries/complete" ] || [ pom.xml -nt "$libraries/complete" ]; then
    rm -rf "$libraries"
    junit=$(sed -n 's/.*<junit.version>\(.*\)<.*/\1/p' pom.xml)
    mvn --batch-mode --quiet -pl muster-cdi -am compile dependency:copy-dependencies -DexcludeGroupIds=io.muster "-DoutputDirectory=$libraries"
    mvn --batch-mode --quiet -N dependency:copy "-Dartifact=org.junit.platform:junit-platform-console-standalone:$junit" "-DoutputDirectory=$libraries"
    touch "$libraries/complete"
fi

tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
git clone --quiet --shared --no-checkout . "$tree"
what=$2
patch=$here/src/test/bugs/${mend:0:7}-${what/\#/.}.patch
if [[ $2 =~ ^[0-9]+$ ]]; then
    git -C "$tree" checkout --quiet "$mend^"
    file=muster-testing/src/main/java/io/muster/testing/Seeds.java
    run=(-Dmuster.sim.minimise=0 io.muster.testing.Seeds "$2" 1 1)
    failure="^seed $2 failed"
else
    class=${2%%#*}
    word=${2##*#}
    file=$(git grep -l "$word" HEAD -- "*/src/test/java/*/$class.java" | sed -n '1s/^HEAD://p') || refuse "no such test here: $2"
    for tests in "$mend" $(git rev-list --reverse "$mend..HEAD" -- "$file"); do
        git grep -q "$word" "$tests" -- "$file" && break
    done
    # a patch may name another commit, in a line "At: COMMIT"
    if at=$(grep -s '^At: ' "$patch"); then tests=${at#At: }; fi
    git -C "$tree" checkout --quiet "$tests"
    [ -f "$patch" ] || git diff --binary "$mend^" "$mend" -- '*/src/main/*' | git -C "$tree" apply --quiet --reverse --3way ||
        refuse "the mend $1 cannot be taken out of $tests any more"
    package=$(dirname "${file#*/java/}" | tr / .)
    run=(org.junit.platform.console.ConsoleLauncher execute --details=summary --fail-if-no-tests --include-engine=junit-jupiter "--select-class=$package.$class")
    [ "$class" = "$2" ] || run+=("--include-methodname=.*#$word")
    failure='^ +=> '
fi

# only what this one needs is compiled: other tests may use names that came with the mend
cd "$tree/${file%%/*}"
sources=$(printf '%s:' ../*/src/main/java)src/test/java
classpath=$tree/classes:src/test/resources:src/main/resources:../muster-node/src/main/resources:$libraries/*
mapfile -t found < <(find ../muster-node/src/main/java -name RuntimeFactory.java; [ "${file%%/*}" != muster-cdi ] || find src/main/java -name '*.java')
[ "${file%%/*}" != muster-core ] || found=()
# beans on a simulated cluster get their nodes from the test kit
if [ "${file%%/*}" = muster-cdi ] && grep -q 'io.muster.testing.Sim;' "$tree/$file"; then
    classpath+=:../muster-testing/src/main/resources
    found+=(../muster-testing/src/main/java/io/muster/testing/host/SimNodeFactory.java)
fi
[ "${file%%/*}" != muster-helidon-example ] || failure='<<< (FAILURE|ERROR)!$'
attempt() {
    if [ "${file%%/*}" = muster-helidon-example ]; then
        # with Helidon and the bean archives, as only Maven puts them together; this takes minutes
        (cd .. && mvn --batch-mode --quiet -pl muster-helidon-example -am test -Dcheckstyle.skip "-Dtest=$what" \
            -Dsurefire.failIfNoSpecifiedTests=false) > "$tree/output" 2>&1
        return
    fi
    rm -rf "$tree/classes"
    "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 --release 21 -parameters -proc:none -nowarn -Xmaxerrs 3 -d "$tree/classes" \
        -sourcepath "$sources" -cp "$classpath" "$tree/$file" "${found[@]}" || refuse "$what does not compile $1"
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$classpath" "${run[@]}" > "$tree/output" 2>&1
}

if [ -f "$patch" ]; then
    attempt "with $1" || refuse "$2 does not pass with $1: $(tail -40 "$tree/output")"
    echo "with $1: $2 passes"
    sed '/^$/,$d' "$patch"
    git -C "$tree" apply "$patch" || refuse "$patch does not fit $tests"
fi
status=0
attempt "without $1" || status=$?
if ! grep -qE 'DiscoveryIssueException|NoClassDefFoundError' "$tree/output" && grep -m5 -E "$failure" "$tree/output"; then
    echo "as it was before $1: $2 fails"
elif [ $status -eq 0 ]; then
    echo "$2 passes without $1: it does not show this bug" >&2
    exit 1
else
    refuse "$2 did not run: $(tail -20 "$tree/output")"
fi
