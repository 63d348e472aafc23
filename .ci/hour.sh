# The parts of .ci/deep --hour. Sourced by .ci/deep.

HOUR_PARTS='gate seeds mutants node races process release quarkus'

# Prints a number below a billion that only the commit decides.
seed_of_commit() {
    echo $((16#$(git rev-parse HEAD | cut -c1-7) + 1))
}

newest_release() {
    grep -m 1 -oE '"[0-9a-f]{7,}"' muster-helidon-example/src/test/java/io/muster/example/Releases.java | sed -n '1s/"//gp'
}

# Prints the simple names of the classes that have changed since a commit and have mutants, with commas between them.
changed_classes() {
    git diff --name-only "$1" HEAD -- '*/src/main/java/*.java' | sed 's#.*/##; s#\.java$##' | sort -u |
        comm -12 - <(sed -n 's/^in \(.*\.\)*//p' muster-testing/src/test/resources/*mutants.txt | sort -u) | paste -sd, -
}

# Prints the deep tests whose path matches an extended regular expression.
files_matching() {
    awk '{ print $2 }' <<<"$assigned" | grep -E "$1"
}

run_hour_part() {
    local seeds=-Dmuster.test.seeds=$seed+10%
    case $1 in
        mutants) run_shard mutants -Dmuster.mutant.sample="$seed" -Dmuster.mutant.changed="$(changed_classes "$since")" ;;
        # The gate has run the other methods of these classes.
        node) run_shard node -Dgroups=deep "$seeds" ;;
        races) run_shard races ;;
        *)
            begin_part "$1"
            "hour_$1"
            end_part
            ;;
    esac
}

hour_gate() {
    .ci/run -Dmaven.test.failure.ignore -Dsurefire.timeout="$jvm_limit" -Dfailsafe.timeout="$jvm_limit" \
        ${options[@]+"${options[@]}"} >"$log" 2>&1 || problems+=("repeat it with .ci/run")
}

hour_seeds() {
    # The samples are short, so the classes share their JVMs and the compiled code.
    run_classes "$(files_matching . | xargs grep -lE "$SEED_LOOP")" -Pdeep -DreuseForks=true "$seeds"
}

hour_process() {
    run_classes "$(files_of process | grep 'Test\.java$'; files_matching '/ClusterIT\.java$')" -Dtest.jvms=1 -Dgroups=deep
}

# The gate opens the recorded data of all releases. Here the newest release writes the data itself.
hour_release() {
    run_classes "$(files_matching '/((Killed)?Upgrade|Released(Programs|Limits))IT\.java$')" -Pdeep -Dmuster.test.releases=1
}

hour_quarkus() {
    run_classes "$(files_matching '^muster-runtimes/quarkus/')" -Pruntimes -Dtest.jvms=1
}
