package io.muster.service.management;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.Outcome;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.operations.Operation;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Restarts each member in turn, unready ones and then followers first, and stops at the first failure. */
final class RollingRestart {
    private static final Duration PROBE = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * Matches the error codes of a failed trial and a waiting switch. The operator can end either while the restart
     * waits.
     */
    private static final Pattern NEEDS_OPERATOR = Pattern.compile("MUSTER-061[12] ");

    private final Endpoints endpoints;
    private final Consumer<String> progress;
    private final Map<String, URI> addresses = new TreeMap<>();

    RollingRestart(Endpoints endpoints, Consumer<String> progress) {
        this.endpoints = endpoints;
        this.progress = progress;
    }

    void run(Consumer<String> restart) throws InterruptedException {
        ClusterStatus main =
                endpoints.value(NodeInfo.class, Operation.NODE.with()).groups().getFirst();
        Set<String> ready = new HashSet<>();
        endpoints
                .addresses()
                .forEach(address -> probe(address).ifPresent(info -> {
                    addresses.put(info.nodeId(), address);
                    if (info.reason().isEmpty()) {
                        ready.add(info.nodeId());
                    }
                }));
        // Unready nodes come first. After a failed trial, the cluster can spare only the unready node, so a rollback
        // must begin there.
        List<String> order = main.members().stream()
                .map(Member::id)
                .sorted(Comparator.<String, Boolean>comparing(ready::contains)
                        .thenComparing(id -> id.equals(main.leaderId())))
                .toList();
        for (String id : order) {
            if (!addresses.containsKey(id)) {
                throw stopped("member " + id
                        + " answers at none of the addresses: give the address of every member,"
                        + " and start or remove those that are down");
            }
        }
        for (String id : order) {
            URI address = Objects.requireNonNull(addresses.get(id));
            Instant before = checkSpare(id).started();
            progress.accept(id + ": moving its leaderships");
            endpoints.only(address).run(Operation.DRAIN.with(id));
            progress.accept(id + ": restarting");
            restart.accept(id);
            progress.accept(id + ": waiting until it is ready");
            await(() -> probe(address)
                    .map(info -> info.started().equals(before)
                            ? Optional.of(id + " still runs its old process")
                            : info.reason().map(reason -> id + " is not ready: " + reason))
                    .orElse(Optional.of(id + " does not answer")));
            progress.accept(id + ": ready");
        }
    }

    private Optional<NodeInfo> probe(URI address) {
        try {
            return Optional.of(endpoints.only(address).within(PROBE).value(NodeInfo.class, Operation.NODE.with()));
        } catch (ManagementException e) {
            return Optional.empty();
        }
    }

    private NodeInfo checkSpare(String id) throws InterruptedException {
        Map<String, NodeInfo> nodes = new TreeMap<>();
        await(() -> {
            nodes.clear();
            addresses.values().forEach(address -> probe(address).ifPresent(info -> nodes.put(info.nodeId(), info)));
            NodeInfo own = nodes.get(id);
            return own == null
                    ? Optional.of(id + " does not answer")
                    : own.groups().stream()
                            .flatMap(group -> shortage(id, group, nodes).stream())
                            .findFirst();
        });
        return Objects.requireNonNull(nodes.get(id));
    }

    private static Optional<String> shortage(String id, ClusterStatus group, Map<String, NodeInfo> nodes) {
        List<String> voters =
                group.members().stream().filter(Member::voter).map(Member::id).toList();
        int majority = voters.size() / 2 + 1;
        String text = "group " + group.group() + " cannot spare " + id + ": it needs " + majority + " of " + voters;
        if (voters.contains(id) && voters.size() - 1 < majority) {
            throw stopped(text + "; add voters, or restart with downtime");
        }
        List<String> ready = nodes.values().stream()
                .filter(node -> !node.nodeId().equals(id) && voters.contains(node.nodeId()))
                .filter(node -> node.groups().stream()
                        .anyMatch(
                                each -> each.group().equals(group.group()) && each.ready() && each.leaderId() != null))
                .map(NodeInfo::nodeId)
                .toList();
        return ready.size() >= majority
                ? Optional.empty()
                : Optional.of(text + ", and only " + ready + " would be ready");
    }

    private void await(Supplier<Optional<String>> obstacle) throws InterruptedException {
        long deadline = System.nanoTime() + endpoints.timeout().toNanos();
        String reported = "";
        for (Optional<String> found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
            if (!found.get().equals(reported)
                    && NEEDS_OPERATOR.matcher(found.get()).find()) {
                reported = found.get();
                progress.accept(reported);
            }
            if (System.nanoTime() - deadline > 0) {
                throw stopped("after " + endpoints.timeout().toSeconds() + " s, " + found.get());
            }
            Thread.sleep(PAUSE);
        }
    }

    private static ManagementException stopped(String text) {
        return new ManagementException(
                409, Outcome.DEFINITE, ServiceCodes.RESTART_STOPPED + " the rolling restart stopped: " + text);
    }
}
