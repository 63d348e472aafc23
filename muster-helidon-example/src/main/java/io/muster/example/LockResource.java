package io.muster.example;

import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.service.lock.ClusterReadWriteLock;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Reception;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** REST routes that take, use and release cluster locks on behalf of a client. */
@ApplicationScoped
@Path("/locks/{name}")
public class LockResource {
    private static final long TIME_MAX = Duration.ofDays(1).toMillis();

    private final Map<Key, Entry> holds = new ConcurrentHashMap<>();
    private final Locks locks;
    private final Host host;
    private final Sink sink;
    private final String node;

    private record Key(String name, long token) {}

    /** Completing the future ends the wait for the automatic release. */
    private record Entry(Held held, CompletableFuture<Boolean> released) {}

    /** Creates the resource with the injected services. */
    @Inject
    public LockResource(Locks locks, Host host, Sink sink, MusterConfig config) {
        this.locks = locks;
        this.host = host;
        this.sink = sink;
        this.node = config.node().id();
    }

    /** Waits for a lock, or its read lock, and releases it after {@code holdMs} unless the client does so earlier. */
    @POST
    @Path("/acquire")
    public Response acquire(
            @PathParam("name") String name,
            @QueryParam("waitMs") @Nullable String waitMs,
            @QueryParam("holdMs") @Nullable String holdMs,
            @QueryParam("read") @Nullable String read)
            throws InterruptedException {
        Duration wait = Duration.ofMillis(Rest.parameter("waitMs", waitMs, 0, TIME_MAX));
        Duration hold = Duration.ofMillis(Rest.parameter("holdMs", holdMs, 60_000, TIME_MAX));
        try {
            ClusterReadWriteLock lock = Rest.checked(() -> locks.readWriteLock(name));
            Held held = (Rest.flag("read", read, false) ? lock.readLock() : lock.writeLock()).acquire(wait);
            Key key = new Key(name, held.token());
            Entry entry = new Entry(held, new CompletableFuture<>());
            holds.put(key, entry);
            host.start("example-hold", () -> releaseAfter(hold, key, entry));
            return Rest.json(200, "token", held.token(), "node", node);
        } catch (TimeoutException e) {
            return Rest.json(423, "message", e.getMessage());
        }
    }

    private void releaseAfter(Duration time, Key key, Entry entry) {
        try {
            host.await(entry.released(), time);
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            release(key);
        }
    }

    /** Returns whether this node still held the lock. */
    private boolean release(Key key) {
        Entry entry = holds.remove(key);
        if (entry == null) {
            return false;
        }
        boolean valid = entry.held().valid();
        entry.released().complete(true);
        entry.held().close();
        return valid;
    }

    /** Sends an effect under a token. Unless {@code checked} is false, the hold must be valid on this node. */
    @POST
    @Path("/write")
    public Response write(
            @PathParam("name") String name,
            @QueryParam("token") @Nullable String token,
            @QueryParam("checked") @Nullable String checked) {
        Key key = key(name, token);
        Entry entry = holds.get(key);
        if (Rest.flag("checked", checked, true)
                && (entry == null || !entry.held().valid())) {
            return gone(key);
        }
        return switch (sink.send(Sink.Effect.of("lock", name, key.token(), 0))) {
            case Sink.TAKEN -> Rest.json(200, "written", true);
            case Sink.STALE -> Rest.json(409, "message", "the sink has seen a larger token");
            default -> Rest.json(502, "message", "the sink failed or did not answer");
        };
    }

    /** Releases a lock that this node holds. */
    @POST
    @Path("/release")
    public Response release(@PathParam("name") String name, @QueryParam("token") @Nullable String token) {
        Key key = key(name, token);
        return release(key) ? Rest.json(200, "released", true) : gone(key);
    }

    /** Returns the holder of a lock. */
    @GET
    public Response holder(@PathParam("name") String name) {
        return Rest.holder(Rest.checked(() -> locks.holder(name)));
    }

    private static Key key(String name, @Nullable String token) {
        if (token == null || token.isEmpty()) {
            throw Rest.bad("token is missing: use the one that acquire returned");
        }
        return new Key(name, Rest.parameter("token", token, 0, Long.MAX_VALUE));
    }

    private Response gone(Key key) {
        return Rest.json(410, "message", "node " + node + " has no valid hold with token " + key.token());
    }

    /** No client can release a lock once HTTP has stopped, and the node would wait for it. */
    void releaseAll(
            @Observes(notifyObserver = Reception.IF_EXISTS) @BeforeDestroyed(ApplicationScoped.class) Object event) {
        holds.forEach((key, _) -> host.start("example-hold", () -> release(key)));
    }
}
