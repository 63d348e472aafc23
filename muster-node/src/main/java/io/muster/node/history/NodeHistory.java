package io.muster.node.history;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.apply.handler.HandlerTraits;
import io.muster.heap.HeapBudget;
import io.muster.inspect.History;
import io.muster.inspect.Rewindable;
import io.muster.internal.Interruptions;
import io.muster.node.call.LockedSection;
import io.muster.node.divergence.BuildsFile;
import io.muster.node.divergence.ReplicaBuilds;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.release.OutlineFile;
import io.muster.node.threads.ContainerContext;
import io.muster.scope.ProbeScope;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs each request for history on a thread of its own, which takes no lock of a replica. */
public final class NodeHistory implements History {
    private static final String COLLECTIONS = "muster-data";

    private record Source(LiveLog log, GroupArchive archive, ReplicaBuilds builds) {}

    private final Map<String, Source> sources = new TreeMap<>();
    private final NodeAccess access;
    private final Retention retention;
    private final OutlineFile outlines;
    private final ContainerContext container;
    private final Semaphore rewinds = new Semaphore(1);
    private final Semaphore searches = new Semaphore(2);
    private final Semaphore statuses = new Semaphore(16);
    private final AtomicLong erasures = new AtomicLong();

    public NodeHistory(
            Map<String, LocalGroup> groups,
            NodeAccess access,
            Retention retention,
            BuildsFile builds,
            OutlineFile outlines,
            ContainerContext container) {
        this.access = access;
        this.retention = retention;
        this.outlines = outlines;
        this.container = container;
        groups.forEach((name, group) -> {
            CommandHandler handler = group.state().handler();
            if ((name.equals(COLLECTIONS) || !name.startsWith("muster-"))
                    && !group.state().isWitness()
                    && !handler.equals(CommandHandler.NONE)
                    && !access.ports().config().client()) {
                LiveLog log = new LiveLog(group, access, access.snapshots());
                ReplicaBuilds known = HandlerTraits.of(handler).build() == null
                                || !access.environment().comparesReplicas()
                        ? ReplicaBuilds.none()
                        : builds.of(log.id());
                sources.put(name, new Source(log, retention.follow(log, known.build()), known));
            }
        });
        retention.recover();
    }

    private Source source(String group) {
        Source source = sources.get(group);
        if (source == null) {
            throw History.refusal("this node keeps no history of group " + group + ". "
                    + (sources.isEmpty() ? "Ask a member that holds state" : "Use one of " + sources.keySet()));
        }
        return source;
    }

    @Override
    public Rewindable codeOf(String group) {
        return HandlerTraits.of(handlerOf(group)).past();
    }

    @Override
    public CommandHandler handlerOf(String group) {
        return source(group).log.group.state().handler();
    }

    @Override
    public List<History.Span> spans(Duration timeout) {
        return run(
                statuses,
                timeout,
                allowance -> sources.values().stream()
                        .flatMap(source -> new Timeline(source.log, source.archive, allowance)
                                .starts().stream()
                                        .filter(start -> start.millis() > 0)
                                        .limit(1)
                                        .map(start -> new History.Span(
                                                source.log.name(),
                                                start.index(),
                                                Instant.ofEpochMilli(start.millis()),
                                                source.archive.bytes(),
                                                retention.shortened())))
                        .toList());
    }

    @Override
    public History.WritePage writes(String group, Rewindable code, History.Search search, Duration timeout) {
        Source source = source(group);
        // Decoding runs constructors of the application, which may ask for the time.
        return run(
                searches,
                timeout,
                allowance -> new ProbeScope()
                        .run(new WriteSearch(new Timeline(source.log, source.archive, allowance), code, search)::run));
    }

    @Override
    public <T> T rewind(
            String group,
            Rewindable code,
            long index,
            @Nullable Instant time,
            Duration timeout,
            Function<History.Rewound, T> use) {
        Source source = source(group);
        LocalGroup local = source.log.group;
        if ((time != null || index > local.state().applied())
                && !local.state().standing().isStandby()) {
            // A lagging replica would pass its own state off as that of the wanted time.
            local.handle().read(Consistency.LINEARIZABLE, timeout, () -> true);
        }
        return run(rewinds, timeout, allowance -> {
            HeapBudget heap = access.ports().metrics().heapBudget();
            allowance.guardHeap(heap);
            Rebuild rebuild = new Rebuild(
                    new Timeline(source.log, source.archive, allowance), source.builds, outlines, heap, index, time);
            List<T> result = new ArrayList<>();
            // The first pass may only learn which release was active. The second then stands in for that release.
            while (result.isEmpty()) {
                code.withCopy(copy -> rebuild.into(copy).map(use).ifPresent(result::add));
            }
            return result.getFirst();
        });
    }

    @Override
    public CompletableFuture<Boolean> erase() {
        erasures.incrementAndGet();
        return retention.erase().whenComplete((_, _) -> erasures.incrementAndGet());
    }

    private <T> T run(Semaphore slots, Duration timeout, Function<Allowance, T> work) {
        if (!slots.tryAcquire()) {
            throw History.refusal(
                    "this node is busy with another such request. Wait for its end, or ask another member");
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        long erased = erasures.get();
        Allowance allowance = new Allowance(
                access.environment(),
                timeout,
                () -> result.isDone()
                        || erasures.get() != erased
                        || access.health().isStopping()
                        || access.hasEnded());
        try {
            access.host()
                    .system()
                    .start(
                            "muster-history",
                            () -> container.run(() -> complete(result, slots, () -> work.apply(allowance))));
        } catch (OutOfMemoryError e) {
            slots.release();
            throw e;
        }
        try {
            return access.host().await(result, timeout);
        } catch (ExecutionException e) {
            throw refusalOf(result.exceptionNow());
        } catch (TimeoutException e) {
            throw Allowance.late(timeout);
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("the history");
        } finally {
            result.cancel(false);
        }
    }

    private <T> void complete(CompletableFuture<T> result, Semaphore slots, Supplier<T> work) {
        try {
            T value;
            // As on the applier, the application's code cannot call the cluster.
            LockedSection section = LockedSection.enter();
            try {
                value = work.get();
            } finally {
                section.abandon();
                slots.release();
            }
            result.complete(value);
        } catch (RuntimeException | Error e) {
            access.environment().rethrowIfFatal(e);
            result.completeExceptionally(e);
        }
    }

    /** Names only the class of an application's failure, because its message may quote a sensitive value. */
    private static RuntimeException refusalOf(Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(20)
                .toList();
        if (failure instanceof MusterException known) {
            return known;
        }
        for (Throwable cause : causes) {
            if (cause instanceof ServiceException refusal) {
                return refusal;
            }
            if (cause instanceof OutOfMemoryError) {
                return HeapGuard.full();
            }
        }
        Throwable root = causes.getLast();
        ServiceException refusal = History.refusal("the history cannot be used ("
                + (root instanceof IOException
                        ? root.toString()
                        : root.getClass().getName()) + "). Ask another member, or for another moment");
        refusal.addSuppressed(failure);
        return refusal;
    }
}
