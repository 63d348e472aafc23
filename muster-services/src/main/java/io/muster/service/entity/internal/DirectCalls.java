package io.muster.service.entity.internal;

import io.muster.Host;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Unreadable;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the best-effort calls and the streams of one shard. */
final class DirectCalls {
    static final DirectResponse MOVED = new DirectResponse.Refused("its shard is moving");

    private static final int PAGE_ELEMENTS = 256;
    static final int STREAMS_MAX = 1000;
    private static final Duration STREAM_IDLE = Duration.ofSeconds(30);

    private final EntityWorker worker;
    /** The open streams by number, except those that are producing a page. Guarded by the worker's lock. */
    private final Map<Long, OpenStream> streams = new LinkedHashMap<>();

    private final AtomicLong lastStream = new AtomicLong();
    private boolean ended;

    private record OpenStream(
            Activation entity,
            RpcMethod method,
            Bytes arguments,
            Stream<?> source,
            Iterator<?> elements,
            long usedAt) {}

    DirectCalls(EntityWorker worker) {
        this.worker = worker;
    }

    private Host host() {
        return worker.leader().node().host();
    }

    /**
     * Serves a request, and completes {@code response} at once or later from the entity's thread. This method may block
     * for a quorum. {@code id} identifies the call if another entity waits for it, and is otherwise empty.
     */
    void serve(DirectRequest request, String id, CompletableFuture<DirectResponse> response) {
        switch (request) {
            case DirectRequest.Invoke invoke -> invoke(invoke, id, response);
            case DirectRequest.Pull pull -> pull(pull, id, response);
        }
    }

    private void invoke(DirectRequest.Invoke request, String id, CompletableFuture<DirectResponse> response) {
        InboxCommand.Call call = request.call();
        long deadline = Waits.deadline(host(), Duration.ofMillis(request.millis()));
        BooleanSupplier late =
                () -> !request.tell() && !Waits.left(host(), deadline).isPositive();
        EntityModel model = worker.registry().find(call.to().type());
        RpcMethod method = model == null ? null : model.method(call.method());
        if (model == null || method == null) {
            response.complete(new DirectResponse.NotKnown());
            return;
        }
        try {
            method.requireWhole(worker.registry().waiting().builds(), call.arguments());
        } catch (Unreadable newer) {
            worker.reportWaiting(call.to(), newer.need(), newer.lacking());
            response.complete(new DirectResponse.Refused("it waits for " + newer.lacking()));
            return;
        }
        if (!worker.leader().confirm()) {
            response.complete(MOVED);
            return;
        }
        worker.change(() -> {
            Activation entity = worker.leader().accepting() ? worker.activate(call.to(), model) : null;
            if (entity == null || (method.streams() && streams.size() >= STREAMS_MAX)) {
                response.complete(new DirectResponse.Refused(
                        "its node is starting, is handing it over, or has too many entities or streams"));
            } else if (entity.mailbox.size() + entity.bestEffortRunning
                    >= entity.type().mailbox()) {
                worker.count(entity, "mailbox_full");
                response.complete(new DirectResponse.MailboxFull());
            } else {
                if (request.tell()) {
                    response.complete(new DirectResponse.Returned(Bytes.EMPTY));
                }
                post(
                        entity,
                        id,
                        response,
                        () -> !late.getAsBoolean()
                                ? run(
                                        entity,
                                        method,
                                        call.arguments(),
                                        new EntityRun(worker, entity, null, id, call).cancelledWhen(late),
                                        () -> begin(entity, method, request))
                                : new DirectResponse.Refused("it is busy"));
            }
        });
    }

    private void post(
            Activation entity, String id, CompletableFuture<DirectResponse> response, Supplier<DirectResponse> code) {
        Activation.Job job = new Activation.Job() {
            @Override
            public void run() {
                DirectResponse result = new DirectResponse.Interrupted();
                try {
                    result = worker.leader().active() ? code.get() : MOVED;
                } finally {
                    end(result);
                }
            }

            @Override
            public void refuse() {
                end(MOVED);
            }

            @Override
            public void withdraw() {
                end(new DirectResponse.Withdrawn());
            }

            private void end(DirectResponse result) {
                if (!id.isEmpty()) {
                    worker.change(() -> entity.nested.remove(id));
                }
                response.complete(result);
            }
        };
        entity.mailbox.add(job);
        if (!id.isEmpty()) {
            entity.nested.put(id, job);
        }
        worker.dispatch(entity);
    }

    private DirectResponse run(
            Activation entity, RpcMethod method, Bytes arguments, EntityRun turn, Callable<DirectResponse> code) {
        EntityRun.Ending<DirectResponse> ending = turn.attempt(code);
        Throwable failure = ending.failure();
        worker.count(entity, failure == null ? "returned" : "threw");
        if (failure == null) {
            return Objects.requireNonNull(ending.value());
        }
        if (!worker.leader().active()) {
            return new DirectResponse.Interrupted();
        }
        if (!method.declares(failure)) {
            UserFailures.log(
                    Level.WARNING,
                    ServiceCodes.ENTITY_THREW + " " + method.name() + " of " + entity.address() + " failed",
                    failure,
                    entity.secrets(method, arguments));
        }
        return new DirectResponse.Threw(method.encodeFailureWithDetails(failure));
    }

    private DirectResponse begin(Activation entity, RpcMethod method, DirectRequest.Invoke request) throws Exception {
        Object result = entity.invoke(method, request.call().arguments());
        if (!method.streams()) {
            return new DirectResponse.Returned(method.encodeResult(result));
        }
        Stream<?> source = (Stream<?>) Objects.requireNonNull(result, "the method returned null instead of a stream");
        Iterator<?> elements = request.tell() ? Collections.emptyIterator() : source.iterator();
        worker.change(() -> entity.openStreams++);
        return page(
                lastStream.incrementAndGet(),
                new OpenStream(entity, method, request.call().arguments(), source, elements, 0));
    }

    private DirectResponse page(long number, OpenStream stream) {
        boolean kept = false;
        try {
            List<Bytes> page = new ArrayList<>();
            long bytes = 0;
            while (page.size() < PAGE_ELEMENTS && bytes < RpcMethod.BYTES_MAX) {
                if (!stream.elements().hasNext()) {
                    return new DirectResponse.Page(0, 0, page);
                }
                page.add(stream.method().encodeResult(stream.elements().next()));
                bytes += page.getLast().size();
            }
            OpenStream used = new OpenStream(
                    stream.entity(),
                    stream.method(),
                    stream.arguments(),
                    stream.source(),
                    stream.elements(),
                    host().nanoTime());
            kept = worker.locked(() -> !ended && streams.put(number, used) == null);
            return new DirectResponse.Page(worker.leader().token(), number, page);
        } finally {
            if (!kept) {
                close(stream);
            }
        }
    }

    private void pull(DirectRequest.Pull request, String id, CompletableFuture<DirectResponse> response) {
        worker.change(() -> {
            OpenStream waiting =
                    request.token() == worker.leader().token() && !ended ? streams.get(request.stream()) : null;
            if (waiting == null) {
                response.complete(MOVED);
                return;
            }
            post(waiting.entity(), id, response, () -> {
                OpenStream stream = worker.<@Nullable OpenStream>locked(() -> streams.remove(request.stream()));
                if (stream != null && request.close()) {
                    close(stream);
                }
                return stream == null || request.close()
                        ? MOVED
                        : run(
                                stream.entity(),
                                stream.method(),
                                stream.arguments(),
                                new EntityRun(worker, stream.entity(), null, id, null),
                                () -> page(request.stream(), stream));
            });
        });
    }

    private void close(OpenStream stream) {
        worker.change(() -> stream.entity().openStreams--);
        try {
            stream.source().close();
        } catch (Throwable e) {
            UserFailures.log(
                    Level.WARNING,
                    "a stream of " + stream.entity().address() + " failed while it was closed",
                    e,
                    stream.entity().secrets(stream.method(), stream.arguments()));
        }
    }

    void closeIdleStreams() {
        long now = host().nanoTime();
        worker.locked(() -> streams.entrySet().stream()
                        .filter(stream -> now - stream.getValue().usedAt() >= STREAM_IDLE.toNanos())
                        .map(Map.Entry::getKey)
                        .toList())
                .forEach(number -> pull(
                        new DirectRequest.Pull(
                                worker.leader().shard(), worker.leader().token(), number, true),
                        "",
                        new CompletableFuture<>()));
    }

    void closeAllStreams() {
        List<OpenStream> open = worker.locked(() -> {
            ended = true;
            List<OpenStream> all = List.copyOf(streams.values());
            streams.clear();
            return all;
        });
        open.forEach(this::close);
    }

    int openStreams() {
        return worker.locked(streams::size);
    }
}
