#set($quarkus = $runtime.equalsIgnoreCase("quarkus"))
#[[#!/usr/bin/env bash
# Runs three nodes on this machine: bash cluster.sh start | stop
# Node i serves HTTP on HTTP_BASE + i and talks to the others on CLUSTER_BASE + i.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
http_base=${HTTP_BASE:-8080}
cluster_base=${CLUSTER_BASE:-9992}
data=$PWD/cluster
]]#
#if($quarkus)
http=quarkus.http
ready=/q/health/ready
launch=(-jar target/quarkus-app/quarkus-run.jar)
#else
http=server
ready=/health/ready
launch=(-cp 'target/service.jar:target/lib/*' io.helidon.Main)
#end
#[[
fail() {
    echo "cluster.sh: $*" >&2
    exit 1
}

# Compares the command line too, because the recorded process id may have been reused.
running() {
    [ -f "$data/n$1.pid" ] && ps -ww -o args= -p "$(cat "$data/n$1.pid")" | grep -F -- "$data/n$1" >/dev/null
}

port_taken() {
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

stop() {
    local i deadline=$((SECONDS + 60))
    for i in 1 2 3; do
        if running $i; then kill "$(cat "$data/n$i.pid")"; fi
    done
    for i in 1 2 3; do
        while running $i; do
            [ $SECONDS -lt $deadline ] || fail "node n$i has not stopped after 60 s; its process id is in $data/n$i.pid"
            sleep 0.2
        done
        rm -f "$data/n$i.pid"
    done
}

start_node() {
    local peers=n1=127.0.0.1:$((cluster_base + 1)),n2=127.0.0.1:$((cluster_base + 2)),n3=127.0.0.1:$((cluster_base + 3))
    nohup "$JAVA_HOME/bin/java" -Xmx256m -XX:+UseSerialGC "-D$http.host=127.0.0.1" "-D$http.port=$((http_base + $1))" \
        "-Dmuster.node.id=n$1" -Dmuster.node.host=127.0.0.1 "-Dmuster.peers=$peers" "-Dmuster.data.dir=$data/n$1" \
        "-Dmuster.auth.secret-file=$data/secret" "${launch[@]}" </dev/null >>"$data/n$1.log" 2>&1 &
    echo $! >"$data/n$1.pid"
}

# Starts the nodes that are not running. It builds only if none runs, because running nodes read the jars.
start() {
    local i port stopped=
    . ./find-jdk.sh
    JAVA_HOME=$(find_jdk)
    [ -n "$JAVA_HOME" ] || fail "found no JDK 21 or newer: install one, or set JAVA_HOME to it"
    export JAVA_HOME
    for i in 1 2 3; do
        running $i && continue
        stopped=$stopped$i' '
        for port in $((http_base + i)) $((cluster_base + i)); do
            if port_taken $port; then fail "port $port is in use: free it, or set HTTP_BASE and CLUSTER_BASE"; fi
        done
    done
    if [ "$stopped" = '1 2 3 ' ]; then
        echo "Building ..."
        mvn --batch-mode --quiet package || fail "the build failed, see above"
    fi
    mkdir -p "$data"
    # The nodes authenticate each other and encrypt their traffic with this secret.
    [ -s "$data/secret" ] || (umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$data/secret")
    for i in $stopped; do
        start_node $i
    done
    local deadline=$((SECONDS + 180))
    for i in 1 2 3; do
        until curl -sf -m 5 --noproxy '*' -o /dev/null "127.0.0.1:$((http_base + i))$ready"; do
            sleep 0.5
            if ! running $i || [ $SECONDS -ge $deadline ]; then
                tail -n 20 "$data/n$i.log" >&2
                stop
                fail "node n$i did not become ready; see $data/n$i.log"
            fi
        done
        echo "n$i is ready at http://127.0.0.1:$((http_base + i)), process $(cat "$data/n$i.pid")"
    done
    echo "Write: curl -X POST '127.0.0.1:$((http_base + 1))/stock/A1?count=5'"
    echo "Read:  curl 127.0.0.1:$((http_base + 2))/stock/A1"
    echo "Stop:  bash $(printf %q "$PWD/cluster.sh") stop"
}

case ${1:-} in
    start | stop) "$1" ;;
    *) fail "usage: bash cluster.sh start | stop" ;;
esac]]#
