# Runs one part of a deep run, and keeps its row for the table. Sourced by .ci/deep.
# Reads the variables output (a directory), options (for Maven) and jvm_limit (in seconds).

rows=() findings=()

class_of() {
    sed 's#.*/src/test/java/##; s#\.java$##; s#/#.#g'
}

report_directories() {
    find muster-* -maxdepth 3 -path '*/target/*-reports'
}

reports() {
    find muster-* -maxdepth 4 -path '*/target/*-reports/TEST-*.xml'
}

maven() {
    # The linters and the enforcer belong to .ci/run. No source changes in the worktree, so nothing is compiled twice.
    MAVEN_ARGS= mvn --batch-mode -Dstyle.color=never -Denforcer.skip -Dmaven.compiler.useIncrementalCompilation=false \
        "$@" ${options[@]+"${options[@]}"} </dev/null
}

begin_part() {
    part=$1 began=$SECONDS problems=() part_options=()
    report_directories | xargs rm -rf
    mkdir -p "$output/$part"
    log=$output/$part/maven.log
    echo "== $part, output in $log"
}

# Runs the test classes whose source files the first argument lists. Further arguments go to Maven.
run_classes() {
    local files=$1 tests its modules class
    shift
    part_options=("$@")
    tests=$(grep -v 'IT\.java$' <<<"$files" | class_of | paste -sd, - || true)
    its=$(grep 'IT\.java$' <<<"$files" | class_of | paste -sd, - || true)
    modules=$(sed 's#/src/test/.*##' <<<"$files" | sort -u | paste -sd, -)
    maven verify --projects "$modules" --also-make --fail-never -Dmaven.test.failure.ignore \
        -Dtest="${tests:-none}" -Dit.test="${its:-none}" -Dtest.output.to.file=true \
        -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
        -DreuseForks=false -Dsurefire.timeout="$jvm_limit" -Dfailsafe.timeout="$jvm_limit" \
        -Dtest.jvms="$(test_jvms)" "$@" >>"$log" 2>&1 || problems+=("Maven has failed")
    local reported
    reported=$(reports)
    for class in $(class_of <<<"$files"); do
        grep -qF -e "/TEST-$class.xml" -e "/TEST-$class\$" <<<"$reported" ||
            problems+=("$class did not start, ended its JVM or ran out of time: $(repeat_command "$class")")
    done
}

# Prints the command for a test. A second argument is a command that already selects one of its seeds or mutants.
repeat_command() {
    local option command=".ci/test '$1'"
    command=${2:-$command}
    for option in ${part_options[@]+"${part_options[@]}"} ${options[@]+"${options[@]}"}; do
        case $option in
            -Dmuster.test.releases.directory=*) ;;
            -Dmuster.test.seeds=* | -Dmuster.mutant*) [ -n "${2:-}" ] || command+=" $option" ;;
            -P* | -Dmuster.*) command+=" $option" ;;
        esac
    done
    echo "$command"
}

end_part() {
    local passed failed skipped test message command directory known=${#findings[@]}
    # A JVM that is ended at its time limit may leave a report without a failure.
    if grep -qE 'There was a timeout in the fork|forked VM terminated|Failed to execute goal' "$log"; then
        problems+=("Maven reports a failed step or test JVM: $(grep -m 3 '^\[ERROR\]' "$log" | cut -c1-300)")
    fi
    read -r passed failed skipped < <(reports | xargs awk -f .ci/count.awk /dev/null)
    [ $((passed + failed)) -gt 0 ] || problems+=("no test has run")
    while IFS=$'\t' read -r test message command; do
        findings+=("FAILED in $part: $test: $message"$'\n'"    $(repeat_command "$test" "$command")")
    done < <(reports | xargs awk -f .ci/failures.awk /dev/null)
    for message in ${problems[@]+"${problems[@]}"}; do findings+=("FAILED in $part: $message"); done
    [ ${#findings[@]} -eq "$known" ] || printf '%s\n' "${findings[@]:$known}" | tee "$output/$part/failures.txt"
    report_directories | while read -r directory; do cp -R "$directory/." "$output/$part"; done
    rows+=("$part $passed $((failed + ${#problems[@]})) $skipped $((SECONDS - began))")
}

# Prints the table under the given title, and fails if a part has failed.
print_table() {
    printf '%s\n' "${rows[@]}" | awk -v title="$1" '
        BEGIN { printf "\n%s\n%-10s %7s %7s %8s %8s\n", title, "part", "passed", "failed", "skipped", "minutes" }
        { printf "%-10s %7d %7d %8d %8.1f\n", $1, $2, $3, $4, $5 / 60; passed += $2; failed += $3; skipped += $4; all += $5 }
        END {
            printf "%-10s %7d %7d %8d %8.1f\n", "all", passed, failed, skipped, all / 60
            printf "\ndeep: %d passed, %d failed, %d skipped\n", passed, failed, skipped
            exit failed > 0
        }'
}
