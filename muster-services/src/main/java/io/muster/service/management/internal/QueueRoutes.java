package io.muster.service.management.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.Services;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.QueueOperations;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.QueueStatus;
import io.muster.service.queue.Queues;
import io.muster.service.queue.Rate;
import io.muster.service.queue.internal.QueueConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes below {@code queues}. */
record QueueRoutes(Supplier<Services> services) {

    List<Route> routes() {
        return List.of(
                Route.list(
                        Operation.QUEUES,
                        QueueOperations.QueueInfo.class,
                        _ -> queues().list().stream().map(this::shown).toList()),
                Route.of(
                        Operation.QUEUES_STATUS,
                        QueueOperations.QueueInfo.class,
                        in -> shown(queues().status(in.text("name")))),
                Route.of(Operation.QUEUES_LIMITS, QueueOperations.QueueInfo.class, this::changeLimits),
                change(Operation.QUEUES_RESET, QueueStatus::overridden, Queues::resetLimits),
                change(Operation.QUEUES_PAUSE, queue -> !queue.paused(), Queues::pause),
                change(Operation.QUEUES_RESUME, QueueStatus::paused, Queues::resume),
                Route.change(Operation.QUEUES_DELETE, in -> delete(in.text("name"))));
    }

    private Route change(Operation operation, Predicate<QueueStatus> needed, BiConsumer<Queues, String> action) {
        return Route.changeIfNeeded(operation, in -> {
            QueueStatus before = queues().status(in.text("name"));
            action.accept(queues(), before.name());
            return needed.test(before);
        });
    }

    private void delete(String name) {
        if (isConfigured(name)) {
            throw new ServiceException(
                    ServiceCodes.QUEUE_CONFLICT,
                    ServiceException.Reason.CONFLICT,
                    "the queue '" + name + "' is configured, so it would return at once: first remove the keys"
                            + " muster.queue." + name + ".* from all nodes");
        }
        queues().delete(name);
    }

    private boolean isConfigured(String name) {
        return QueueConfig.declares(services.get().node().config(), name);
    }

    private Queues queues() {
        return services.get().queues();
    }

    private QueueOperations.QueueInfo changeLimits(Arguments in) {
        if (!in.flag("create")
                && Stream.of(Declaration.LIMITS.split(" ", -1))
                        .allMatch(limit -> in.text(limit).isEmpty())) {
            throw new Rejection(400, "no limit is given: give one of " + Declaration.LIMITS.replace(" ", ", "));
        }
        QueueLimits old = present(in);
        QueueLimits limits = new QueueLimits(
                in.number("concurrency", old.concurrency()),
                rate(in, "rate", old.rate()),
                in.number("keyConcurrency", old.keyConcurrency()),
                rate(in, "keyRate", old.keyRate()),
                in.number("capacity", old.capacity()));
        queues().setLimits(in.text("name"), limits);
        return shown(queues().status(in.text("name")));
    }

    /**
     * Returns the current limits of the queue. An unknown queue is refused unless the flag {@code create} is set, so
     * that a misspelled name creates no queue.
     */
    private QueueLimits present(Arguments in) {
        try {
            return queues().status(in.text("name")).limits().orElse(QueueLimits.NONE);
        } catch (ServiceException e) {
            if (e.reason() != ServiceException.Reason.NOT_FOUND) {
                throw e;
            } else if (!in.flag("create")) {
                throw new Rejection(
                        404,
                        "there is no queue '" + in.text("name")
                                + "': check the name, or declare it with create=true (--create)");
            }
            return QueueLimits.NONE;
        }
    }

    private static @Nullable Rate rate(Arguments in, String name, @Nullable Rate present) {
        return in.changed(name, present, given -> in.optional(given).map(Rate::parse))
                .orElse(null);
    }

    private QueueOperations.QueueInfo shown(QueueStatus queue) {
        Instant now = LogClock.timeOfDay(services.get().node().host());
        QueueLimits limits = queue.limits().orElse(QueueLimits.NONE);
        return new QueueOperations.QueueInfo(
                queue.name(),
                queue.limits().isPresent(),
                queue.overridden(),
                queue.paused(),
                queue.waiting(),
                queue.running(),
                queue.oldest()
                        .map(since -> Math.max(0, Duration.between(since, now).toSeconds()))
                        .orElse(0L),
                limits.concurrency(),
                Objects.toString(limits.rate(), ""),
                limits.keyConcurrency(),
                Objects.toString(limits.keyRate(), ""),
                limits.capacity(),
                isConfigured(queue.name()));
    }
}
