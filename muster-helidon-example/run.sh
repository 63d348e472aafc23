#!/usr/bin/env bash
# Starts a cluster of the example on this machine: run.sh [nodes], three by default. Ctrl-C stops it cleanly.
# HTTP ports are 8081, 8082, ...; cluster ports are 9993, 9994, ...; data is kept in target/cluster.
# While it runs, "run.sh client" in another terminal adds a client, on the first free HTTP port from 8091.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(dirname "$here")
jar=$here/target/muster-helidon-example.jar
data=$here/target/cluster
nodes=${1:-3}
http_base=8080
cluster_base=9992
pids=()

fail() {
    echo "run.sh: $*" >&2
    exit 1
}

case $nodes in
    [1-9] | client) ;;
    *) fail "give a number of nodes between 1 and 9, or the word client, not \"$nodes\"" ;;
esac

. "$root/.ci/find-jdk.sh"
JAVA_HOME=$(find_jdk)
[ -n "$JAVA_HOME" ] || fail "Muster needs a JDK 21 or newer and found none: install one, or set JAVA_HOME to it."
export JAVA_HOME
java=$JAVA_HOME/bin/java

# Builds the jar if it is missing or older than a source.
build() {
    if [ -f "$jar" ] && [ -z "$(find "$root"/pom.xml "$root"/muster-*/pom.xml "$root"/muster-*/src/main -newer "$jar" -print -quit)" ]; then
        return
    fi
    echo "Building the example (the first time this takes a few minutes) ..."
    (cd "$root" && mvn --batch-mode --quiet -DskipTests -pl muster-helidon-example -am package) \
        || fail "the build failed, see above"
}

# Prints the response of http://127.0.0.1:$1$2, or nothing if there is none within two seconds.
http() {
    (
        exec 3<>"/dev/tcp/127.0.0.1/$1"
        printf 'GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$2" >&3
        response=
        # Reads until the end or the timeout; either makes read fail.
        IFS= read -r -d '' -t 2 response <&3 || true
        printf '%s\n' "$response"
    ) 2>/dev/null || true
}

port_taken() {
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

stop() {
    trap - EXIT INT TERM
    [ ${#pids[@]} -eq 0 ] && return
    echo
    echo "Stopping ..."
    kill -TERM "${pids[@]}" 2>/dev/null || true
    for _ in $(seq 1 150); do
        kill -0 "${pids[@]}" 2>/dev/null || break
        sleep 0.1
    done
    kill -KILL "${pids[@]}" 2>/dev/null || true
    wait "${pids[@]}" 2>/dev/null || true
    if [ "$nodes" = client ]; then
        echo "Stopped."
    else
        echo "Stopped. The data is kept in $data; the next start reuses it."
    fi
}

start_node() {
    local id=n$1
    # Job control gives the node a process group of its own, so that Ctrl-C reaches only this script.
    set -m
    MUSTER_MANAGEMENT_ADMIN_TOKEN=$(cat "$data/token") "$java" -Xmx256m -XX:+UseSerialGC \
        -Dserver.port=$((http_base + $1)) -Dmuster.node.id="$id" -Dmuster.node.port=$((cluster_base + $1)) \
        ${peers:+"-Dmuster.peers=$peers"} -Dmuster.data.dir="$data/$id" -Dmuster.auth.secret-file="$data/secret" \
        -jar "$jar" </dev/null >"$data/$id.log" 2>&1 &
    pids+=($!)
    set +m
}

# Waits until the node with the name $1, the HTTP port $2 and the process id $3 is ready.
await_ready() {
    local deadline=$((SECONDS + 60))
    until http "$2" /health/ready | grep '^HTTP/1.1 200' >/dev/null; do
        kill -0 "$3" 2>/dev/null || fail "node $1 exited; last lines of $data/$1.log: $(echo; tail -n 15 "$data/$1.log")"
        [ $SECONDS -lt $deadline ] \
            || fail "node $1 is not ready after 60 s; see $data/$1.log, or http://127.0.0.1:$2/health/ready"
        sleep 0.2
    done
}

# Runs a client of the running cluster until Ctrl-C. It builds nothing, because the members are using the jar.
run_client() {
    local i members= port=$((http_base + 11))
    for i in $(seq 1 "$(cat "$data/nodes" 2>/dev/null || echo 0)"); do
        port_taken $((http_base + i)) && members+=${members:+,}n$i=127.0.0.1:$((cluster_base + i))
    done
    [ -n "$members" ] || fail "no cluster is running: start one with run.sh in another terminal"
    while port_taken "$port"; do port=$((port + 1)); done
    set -m
    "$java" -Xmx256m -XX:+UseSerialGC -Dserver.port="$port" -Dmuster.role=client -Dmuster.peers="$members" \
        -Dmuster.auth.secret-file="$data/secret" -jar "$jar" </dev/null >"$data/client-$port.log" 2>&1 &
    pids+=($!)
    set +m
    await_ready "client-$port" "$port" "${pids[0]}"
    cat <<TXT
Ready:
  client  http://127.0.0.1:$port  log $data/client-$port.log  pid ${pids[0]}

It has no data directory and no vote. Try:
  curl -X POST 'http://127.0.0.1:$port/counters/visits/add?delta=1'
  curl http://127.0.0.1:8081/counters/visits

Press Ctrl-C to stop.
TXT
    wait "${pids[0]}"
}

leader() {
    local i found
    for i in $(seq 1 "$nodes"); do
        found=$(http $((http_base + i)) /muster/status | grep -o '"leaderId":"[^"]*"' | cut -d'"' -f4) || true
        [ -n "$found" ] && echo "$found" && return
    done
    echo none
}

trap stop EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
if [ "$nodes" = client ]; then
    run_client
    exit
fi

build
for i in $(seq 1 "$nodes"); do
    for port in $((http_base + i)) $((cluster_base + i)); do
        port_taken "$port" && fail "port $port is in use: stop the process that listens on it, then try again"
    done
done
mkdir -p "$data"
if [ -f "$data/nodes" ] && [ "$(cat "$data/nodes")" != "$nodes" ]; then
    fail "$data belongs to a cluster of $(cat "$data/nodes") nodes: start that many, or remove the directory"
fi
echo "$nodes" >"$data/nodes"
# The nodes authenticate each other and encrypt their traffic with this secret.
[ -s "$data/secret" ] || (umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$data/secret")
# This token opens the management API and the dashboard.
[ -s "$data/token" ] || (umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$data/token")
peers=
if [ "$nodes" -gt 1 ]; then
    peers=$(for i in $(seq 1 "$nodes"); do printf '%sn%d=127.0.0.1:%d' "${sep:-}" "$i" $((cluster_base + i)); sep=,; done)
fi

echo "Starting $nodes node(s) ..."
for i in $(seq 1 "$nodes"); do
    start_node "$i"
done
for i in $(seq 1 "$nodes"); do
    await_ready "n$i" $((http_base + i)) "${pids[$((i - 1))]}"
done

echo "Ready:"
for i in $(seq 1 "$nodes"); do
    echo "  n$i  http://127.0.0.1:$((http_base + i))  log $data/n$i.log  pid ${pids[$((i - 1))]}"
done
last=$((http_base + nodes))
echo "Leader: $(leader)"
# Quoted, so that the commands below can be pasted also if the path has a space.
cli=$(printf %q "$root/muster-cli/muster")
quoted_data=$(printf %q "$data")
cat <<TXT

Dashboard: http://127.0.0.1:8081/muster/ui
  Sign in with the token that this command prints: cat $quoted_data/token

Try:
  curl -X PUT -H 'Content-Type: text/plain' -d hello http://127.0.0.1:8081/kv/greeting
  curl http://127.0.0.1:$last/kv/greeting
  curl -X POST 'http://127.0.0.1:8081/counters/visits/add?delta=1'
  curl -X POST 'http://127.0.0.1:8081/locks/export/acquire?waitMs=1000&holdMs=10000'
  curl -H 'Content-Type: application/json' -d '{"cents":5,"ref":"d1"}' http://127.0.0.1:8081/wallets/ann/deposits
  curl http://127.0.0.1:$last/wallets/ann
  curl http://127.0.0.1:$last/singletons/pulse
  curl http://127.0.0.1:$last/schedules/latest/records
  $cli members --url 127.0.0.1:8081 --token-file $quoted_data/token

Add a client, which has no disk and no vote, in another terminal:
  $(printf %q "$here/run.sh") client

See the data of a bean, here or in the dashboard's tab Beans:
  curl -H 'Content-Type: application/json' -d '{"balance":100}' http://127.0.0.1:8081/bank/accounts/ann
  export MUSTER_URL=127.0.0.1:8081 MUSTER_TOKEN=\$(cat $quoted_data/token)
  $cli beans get Bank.balances ann
  $cli beans export Bank bank.json

Start an order and approve it, see which node runs it, kill that node, and watch the order finish on another:
  curl -X PUT -H 'Content-Type: application/json' -d '{"cents":900,"sleepMs":30000,"approvalMs":60000}' http://127.0.0.1:8081/orders/o1
  curl -H 'Content-Type: application/json' -d '{"approved":true}' http://127.0.0.1:8081/orders/o1/approval
  grep 'order o1' $quoted_data/n*.log
  kill -9 PID                                           # that node's pid, from above
  curl 'http://127.0.0.1:$last/orders/o1?waitMs=60000'   # or another node that still runs

Let an order fail, find it in the dashboard by customer=42, repair the partner, and retry:
  curl -X POST http://127.0.0.1:8081/partner/break
  curl -X PUT -H 'Content-Type: application/json' -d '{"cents":900,"customer":"42"}' http://127.0.0.1:8081/orders/o2
  curl 'http://127.0.0.1:8081/orders/o2?waitMs=60000'
  curl -X POST http://127.0.0.1:8081/partner/repair
  curl -X POST http://127.0.0.1:8081/orders/o2/retry    # or press Retry
  curl -H 'Content-Type: application/json' -d '{"approved":true}' 'http://127.0.0.1:8081/orders/o2/approval?waitMs=10000'

Let the partner take a charge and lose the answer, and retry the failed job without charging twice:
  curl -X POST http://127.0.0.1:8081/partner/lose-answers
  curl -X PUT -H 'Content-Type: application/json' -d '{"cents":900}' http://127.0.0.1:8081/invoices/i1
  $cli status                        # until it lists the failed job
  curl -X POST http://127.0.0.1:8081/partner/repair
  $cli workflows retry job:invoice i1
  curl http://127.0.0.1:8081/partner/charges/i1

Enqueue jobs, and watch in the dashboard how the small tenant passes the backlog of the big one:
  curl -H 'Content-Type: application/json' -d '{"to":"ann@example.com"}' 'http://127.0.0.1:8081/tenants/big/mails?delayMs=30000'
  curl -X POST 'http://127.0.0.1:8081/tenants/big/sync?items=5000'
  curl -X POST 'http://127.0.0.1:8081/tenants/small/sync?items=5'
  curl -X PUT -H 'Content-Type: application/json' -d '{"cron":"* * * * *","zone":"Europe/Oslo"}' http://127.0.0.1:8081/tenants/big/report

Press Ctrl-C to stop.
TXT
shown=$(leader)
while true; do
    sleep 1
    now=$(leader)
    if [ "$now" != "$shown" ]; then
        echo "Leader: $now"
        shown=$now
    fi
done
