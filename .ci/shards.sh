# Assigns the deep tests to shards, and runs a shard. Sourced by .ci/deep.

SEED_LOOP='SeedRange\.(of|from)\('

# Prints "SHARD FILE" for each deep test.
assign() {
    local file shard pattern
    {
        find muster-* -name target -prune -o -path '*/src/test/java/*IT.java' -print
        find muster-* -name target -prune -o -path '*/src/test/java/*Test.java' \
            -exec grep -lE '@Tag\("deep"\)|'"$SEED_LOOP" {} +
    } | sort | while read -r file; do
        while read -r shard pattern; do
            case $shard:$pattern in
                :* | '#'*) continue ;;
                *:tag:*) grep -qF "@Tag(\"${pattern#tag:}\")" "$file" || continue ;;
                *) [[ $file =~ $pattern ]] || continue ;;
            esac
            echo "$shard $file"
            continue 2
        done <.ci/shards
        echo "$file belongs to no shard: add a line to .ci/shards" >&2
        exit 1
    done
}

shard_names() {
    awk '$1 !~ /^#/ && NF && !seen[$1]++ { print $1 }' .ci/shards
}

files_of() {
    awk -v shard="$1" '$1 == shard { print $2 }' <<<"$assigned"
}

# Prints what the shard `external` lacks.
missing_programs() {
    local program package
    while read -r program package; do
        command -v "$program" >/dev/null || echo "$program is not on the PATH: install $package"
    done <<'LIST'
initdb Debian's postgresql, and add /usr/lib/postgresql/VERSION/bin to the PATH
mariadb-install-db Debian's mariadb-server
temporal conda-forge's temporalio-cli
chromium Debian's chromium
chromedriver Debian's chromium-driver
promtool Debian's prometheus
etcd conda-forge's etcd
kube-apiserver conda-forge's kubernetes-server
kube-controller-manager conda-forge's kubernetes-server
kubectl conda-forge's kubernetes-client
wine Debian's wine and wine64
LIST
    [ -f "${WINDOWS_JDK:-}/bin/java.exe" ] || echo "WINDOWS_JDK names no JDK: install conda-forge's openjdk=25 for win-64"
}

# Runs a shard. Further arguments go to Maven.
run_shard() {
    local shard=$1 files line
    shift
    files=$(files_of "$shard")
    begin_part "$shard"
    [ "$shard" != external ] || missing_programs
    case $shard in
        # Without the profile, the JVMs have the flags of the fast tests, which take half the CPU time here.
        node) run_classes "$files" "$@" ;;
        sim | services | beans | mutants) run_classes "$files" -Pdeep "$@" ;;
        runtimes) run_classes "$files" -Pdeep,runtimes -Dtest.jvms=1 "$@" ;;
        # A race or a cluster of processes needs all cores.
        *) run_classes "$files" -Pdeep -Dtest.jvms=1 "$@" ;;
    esac
    if [ "$shard" = external ]; then
        while read -r line; do problems+=("$line"); done < <(missing_programs)
        ! reports | xargs grep -qs '^ *<skipped' /dev/null || problems+=("tests were skipped, and this shard allows none")
    fi
    end_part
}
