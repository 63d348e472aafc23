package io.muster.service.mixed;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.service.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Callers outside the cluster. Each sends one request through random members and clients until it gets a reply. */
final class Clients {
    static final List<String> OUTCOMES = List.of(
            "request: reply lost",
            "request: node died",
            "request: outcome unknown",
            "request: refused",
            "request: answered through a client",
            "request: client died");

    private static final int OPEN_MAX = 40;
    private static final Duration BACKOFF = Duration.ofMillis(300);

    private final MixedCluster cluster;
    private final SplittableRandom random;
    private final Tally tally;
    private final List<Call> open = new ArrayList<>();
    private int requests;

    private static final class Call {
        final String id;
        final Workload.Request request;
        final boolean worksOnClients;
        boolean losesReply;
        boolean returned;
        Duration notBefore = Duration.ZERO;
        String node = "";

        @Nullable
        Services through;

        @Nullable
        Exception failure;

        Call(String id, Workload.Request request, boolean worksOnClients) {
            this.worksOnClients = worksOnClients;
            this.id = id;
            this.request = request;
        }

        @Override
        public String toString() {
            return id + " through " + node + (failure == null ? "" : " after " + failure);
        }
    }

    Clients(MixedCluster cluster, SplittableRandom random, Tally tally) {
        this.cluster = cluster;
        this.random = random;
        this.tally = tally;
    }

    /** Gives up the open requests, because their cluster is lost. */
    void abandon() {
        open.clear();
    }

    /** Adds a request, unless too many wait for their replies. */
    void submit(Workload workload) {
        if (open.size() < OPEN_MAX) {
            String id = "r" + ++requests;
            Call call = new Call(id, workload.next(id, random), workload.worksOnClients());
            call.losesReply = random.nextInt(6) == 0;
            open.add(call);
        }
    }

    /** Sends the requests that are new, or whose last attempt has failed. */
    void tick() {
        open.removeIf(call -> call.returned);
        for (Call call : open) {
            if (call.failure != null && !(call.failure instanceof MusterException known && known.retryable())) {
                throw new AssertionError("request " + call + " cannot be repeated", call.failure);
            }
            if (call.through != null
                    && !(cluster.sim().isRunning(call.node) && call.through.equals(cluster.on(call.node)))) {
                tally.count(cluster.clients().contains(call.node) ? "request: client died" : "request: node died");
                call.through = null;
            }
            List<String> running = new ArrayList<>(cluster.running());
            if (call.worksOnClients) {
                cluster.clients().stream().filter(cluster.sim()::isRunning).forEach(running::add);
            }
            if (call.through == null
                    && !running.isEmpty()
                    && cluster.sim().now().compareTo(call.notBefore) >= 0) {
                call.node = running.get(random.nextInt(running.size()));
                Services services = cluster.on(call.node);
                call.through = services;
                services.node().host().start("client-" + call.id, () -> attempt(call, services));
            }
        }
    }

    private void attempt(Call call, Services services) {
        try {
            call.request.send(services);
            call.returned = !call.losesReply;
            if (services.node().config().client()) {
                tally.count("request: answered through a client");
            }
            if (call.losesReply) {
                tally.count("request: reply lost");
                call.losesReply = false;
            }
        } catch (MusterException e) {
            tally.count(e.outcome() == Outcome.DEFINITE ? "request: refused" : "request: outcome unknown");
            call.failure = e;
        } catch (Exception e) {
            call.failure = e;
        }
        call.notBefore = cluster.sim().now().plus(BACKOFF);
        call.through = null;
    }

    /** Describes the requests that have not returned. */
    List<String> unanswered() {
        return open.stream().map(Call::toString).toList();
    }
}
