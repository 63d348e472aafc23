package io.muster.service.entity.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.stalls.OverloadWait;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Stores the tells of one {@code tellAll} call, on one thread. It submits them in batches, called windows, and awaits
 * each window before it submits the next. Each tell has its own log entry and idempotency key, so a repeated call may
 * name more or fewer entities.
 */
final class BulkTell {
    /**
     * The bytes at which a window is full. A shard may exceed its size limit by one window, because its size is checked
     * before the window is applied.
     */
    private static final int WINDOW_BYTES = 256 << 10;

    private final EntityService service;
    private final Map<Address, Sent> window = new LinkedHashMap<>();
    private final List<String> stored = new ArrayList<>();
    private long bytes;
    private @Nullable MusterException failure;

    private record Sent(StoredTell tell, CompletableFuture<Inboxes.Receipt> receipt) {}

    BulkTell(EntityService service) {
        this.service = service;
    }

    /** Stores the tells, and returns the ids of their messages. */
    List<String> send(List<StoredTell> tells) {
        WorkflowThread.forbid("an entity");
        service.contexts().transactions().check("tellAll");
        int windowMax = Math.max(1, service.shards().node().config().limits().queue() / 4);
        for (StoredTell tell : tells) {
            // A second tell to one entity waits for the first, because writes in flight have no defined order.
            if (bytes >= WINDOW_BYTES || window.size() >= windowMax || window.containsKey(tell.to())) {
                awaitWindow();
            }
            if (failure != null) {
                break;
            }
            try {
                window.put(tell.to(), new Sent(tell, tell.submit(service)));
                bytes += Inboxes.MESSAGE_BYTES + tell.arguments().size();
            } catch (MusterException e) {
                failure = e;
            }
        }
        awaitWindow();
        if (failure != null) {
            throw stored.isEmpty()
                    ? failure
                    : unknown(stored.size() + " of " + tells.size() + " tells are stored, and one failed with "
                            + failure.getMessage());
        }
        return List.copyOf(stored);
    }

    private void awaitOutcomes() {
        Host host = service.shards().node().host();
        CompletableFuture<?> all = CompletableFuture.allOf(
                window.values().stream().map(Sent::receipt).toArray(CompletableFuture<?>[]::new));
        try {
            if (!Waits.done(host, all, service.shards().options().timeout().plus(Driver.IDLE))) {
                throw unknown("some tells have no outcome");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknown("the sender of many tells was interrupted");
        }
    }

    private void awaitWindow() {
        OverloadWait.asWrite(this::awaitOutcomes);
        for (Sent sent : window.values()) {
            try {
                stored.add(OverloadWait.resultOf(sent.receipt, () -> sent.tell.send(service, null))
                        .id());
            } catch (MusterException e) {
                failure = failure == null || e.outcome() == Outcome.UNKNOWN ? e : failure;
            }
        }
        window.clear();
        bytes = 0;
    }

    private static ServiceException unknown(String text) {
        return new ServiceException(
                ServiceCodes.NO_REPLY,
                ServiceException.Reason.UNKNOWN,
                text + ": repeat the call only with the same key");
    }
}
