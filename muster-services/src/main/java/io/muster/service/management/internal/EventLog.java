package io.muster.service.management.internal;

import io.muster.Host;
import io.muster.config.CountLimits;
import io.muster.json.Json;
import io.muster.service.internal.EventFilter;
import io.muster.service.internal.Names;
import io.muster.service.management.ManagementEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps the latest events of a node, and streams them as server-sent events. Thread-safe. */
final class EventLog {
    static final int KEPT = 1024;
    private static final int STREAMS_MAX = 16;
    /** A stream ends after this time, so that its caller's credentials are checked again. */
    private static final Duration STREAM = Duration.ofMinutes(1);

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(2);

    private final Host host;
    private final String prefix;
    private final Deque<ManagementEvent> events = new ArrayDeque<>();
    private final AtomicInteger streams = new AtomicInteger();
    private CompletableFuture<Boolean> changed = new CompletableFuture<>();
    private long count;

    EventLog(Host host, Instant started) {
        this.host = host;
        this.prefix = started.toEpochMilli() + "-";
    }

    void watch(CountLimits limits) {
        limits.watch(
                new CountLimits.Limit("event streams", STREAMS_MAX, false, "close dashboards, or poll events/recent"),
                streams::get);
    }

    synchronized void add(String type, Map<String, ? extends @Nullable Object> fields) {
        Map<String, Object> present = new LinkedHashMap<>();
        fields.forEach((name, value) -> present.put(name, Objects.requireNonNullElse(value, "")));
        count++;
        events.add(new ManagementEvent(prefix + count, host.clock().instant(), type, present));
        if (events.size() > KEPT) {
            events.removeFirst();
        }
        changed.complete(true);
        changed = new CompletableFuture<>();
    }

    /** Returns the events after the one with the given id. If some are lost, the list begins with a gap event. */
    synchronized List<ManagementEvent> after(String id) {
        if (!id.matches("(\\d{1,18}-\\d{1,18})?")) {
            throw new Rejection(
                    400,
                    "'" + Names.shown(id, 40) + "' is no event id: use the id of the last event that you received");
        }
        long dropped = count - events.size();
        long seen = id.startsWith(prefix) ? Long.parseLong(id.substring(prefix.length())) : 0;
        boolean foreign = !id.isEmpty() && (!id.startsWith(prefix) || seen > count);
        List<ManagementEvent> found = new ArrayList<>();
        if (foreign || seen < dropped) {
            found.add(new ManagementEvent(
                    prefix + dropped,
                    host.clock().instant(),
                    ManagementEvent.GAP,
                    Map.of("missed", foreign ? -1 : dropped - seen)));
        }
        events.stream().skip(foreign ? 0 : Math.max(0, seen - dropped)).forEach(found::add);
        return found;
    }

    private synchronized CompletableFuture<Boolean> changed() {
        return changed;
    }

    /** Returns a filter for event types. A gap always passes, because the lost events may have matched. */
    static Predicate<ManagementEvent> filter(String types) {
        EventFilter filter = new EventFilter(types, ManagementEvent.CHANGE, ManagementEvent.GAP);
        return event -> event.type().equals(ManagementEvent.GAP) || filter.accepts(event.type(), event.fields());
    }

    ApiResponse stream(String id, Predicate<ManagementEvent> filter, Disclosure disclosure) {
        after(id);
        if (streams.get() >= STREAMS_MAX) {
            throw new Rejection(
                    429, STREAMS_MAX + " event streams are open on this node: close one, or poll events/recent");
        }
        return ApiResponse.of(200, "text/event-stream", out -> {
                    try {
                        if (streams.incrementAndGet() <= STREAMS_MAX) {
                            write(id, filter, disclosure, out);
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } finally {
                        streams.decrementAndGet();
                    }
                })
                .with("X-Accel-Buffering", "no");
    }

    private void write(String id, Predicate<ManagementEvent> filter, Disclosure disclosure, OutputStream out)
            throws IOException, InterruptedException {
        // Jersey ignores a flush until its first buffer of 8 KiB is full.
        StringBuilder text = new StringBuilder(":" + " ".repeat(8192) + "\nretry: 1000\n\n");
        String last = id;
        long end = host.nanoTime() + STREAM.toNanos();
        while (end - host.nanoTime() > 0) {
            CompletableFuture<Boolean> next = changed();
            for (ManagementEvent event : after(last)) {
                last = event.id();
                // Send the id even of an event that is filtered out, or the reader would be told of a gap when it
                // reconnects.
                text.append("id: ")
                        .append(last)
                        .append(filter.test(event) ? "\ndata: " + Json.write(disclosure.of(event)) : "")
                        .append("\n\n");
            }
            out.write(text.toString().getBytes(StandardCharsets.UTF_8));
            out.flush();
            text.setLength(0);
            try {
                host.await(next, KEEP_ALIVE);
            } catch (TimeoutException | ExecutionException e) {
                text.append(":\n\n");
            }
        }
    }
}
