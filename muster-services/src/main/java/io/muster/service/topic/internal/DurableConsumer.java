package io.muster.service.topic.internal;

import io.muster.MusterException;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.scope.AcceptedWork;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.Wakeup;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.lock.Held;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.internal.TopicTables.Page;
import io.muster.service.topic.internal.TopicTables.Party;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Delivers the messages of a durable topic to one named consumer, while this node holds the consumer's lock. */
final class DurableConsumer<T> {
    /** The checkpoint moves after this many messages or this time, which bounds what a crash repeats. */
    private static final int BATCH = 100;

    private static final Duration BATCH_TIME = Duration.ofSeconds(1);
    private static final Duration RETRY_MIN = Duration.ofMillis(100);
    private static final ExponentialBackoff HANDLER_RETRY =
            ExponentialBackoff.doubling(RETRY_MIN, Duration.ofSeconds(30));
    private static final ExponentialBackoff OTHER_RETRY = ExponentialBackoff.doubling(RETRY_MIN, Driver.IDLE);

    private final DurableView<T> topic;
    private final String name;
    private final MessageHandler<TopicMessage<T>> handler;
    private final ServiceGroup<TopicCommand, TopicReply> group;
    private final Wakeup wakeup;
    private final DueWork progress;
    private Duration retry = RETRY_MIN;

    // Within a batch: the checkpoint, and the position after the last message that was handled since, or -1.
    private long checkpoint;
    private long handledTo = -1;

    DurableConsumer(DurableView<T> topic, String name, MessageHandler<TopicMessage<T>> handler) {
        this.topic = topic;
        this.name = name;
        this.handler = handler;
        this.group = topic.group();
        this.wakeup = new Wakeup(group.host());
        this.progress = topic.consumers().stalls().track(group.host(), WorkKind.CONSUMER, subject());
    }

    private String subject() {
        return "consumer " + topic.name() + "/" + name;
    }

    String topic() {
        return topic.name();
    }

    String lockName() {
        return lockName(topic.name(), name);
    }

    /** Returns the name of a consumer's lock. The topic's length makes it unique even if a name has a slash. */
    static String lockName(String topic, String consumer) {
        return "muster-consumer/" + topic.length() + "/" + topic + "/" + consumer;
    }

    void wake() {
        wakeup.signal();
    }

    /** Consumes until the lock is lost or given up. */
    void run(Held held, BooleanSupplier interrupted) {
        CompletableFuture<Void> lost = held.lost();
        var _ = lost.thenRun(wakeup::signal);
        try {
            // The first pass skips the local check and reads linearizably, because this replica may be behind.
            for (boolean more = true; !lost.isDone(); ) {
                try {
                    more = (more || group.local(this::hasWork)) && deliver(held, interrupted);
                    if (!more) {
                        progress.end();
                        wakeup.await(Driver.IDLE);
                    }
                } catch (InterruptedException e) {
                    throw e;
                } catch (Unreadable newer) {
                    progress.end();
                    WaitingWork waiting = topic.consumers().stalls().waiting();
                    waiting.report(
                            "consumer '" + name + "' of topic '" + topic.name() + "'",
                            lockName(),
                            newer.need(),
                            newer.lacking());
                    Waits.done(group.host(), lost, Driver.IDLE);
                    if (waiting.ableMembers().containsKey(lockName())) {
                        // Another member can read the message, so release the lock and campaign again, behind the other
                        // candidates.
                        held.close();
                        return;
                    }
                } catch (Exception e) {
                    if (e instanceof HandlerFailure) {
                        String failure = UserFailures.describe(Objects.requireNonNull(e.getCause()));
                        progress.heldUp(
                                "its handler keeps failing: " + Causes.of(failure), e.getMessage() + ": " + failure);
                    }
                    log(e);
                    Waits.done(group.host(), lost, retry);
                    retry = (e instanceof HandlerFailure ? HANDLER_RETRY : OTHER_RETRY).next(retry);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            progress.end();
        }
    }

    private void log(Exception e) {
        boolean passing = e instanceof MusterException failure && failure.retryable();
        UserFailures.log(
                passing ? Level.DEBUG : Level.WARNING,
                ServiceCodes.CONSUMER_FAILED + " consumer '" + name + "' of topic '" + topic.name()
                        + "' tries again in " + retry.toMillis() + " ms: " + e.getMessage(),
                e instanceof HandlerFailure ? Objects.requireNonNull(e.getCause()) : e);
    }

    private Optional<Page> page(int limit) {
        return Optional.ofNullable(topic.tables().checkpoints.find(new Party(topic.name(), name)))
                .map(offset -> topic.tables().page(topic.name(), offset, limit));
    }

    private boolean hasWork() {
        return page(1).map(page -> !page.messages().isEmpty()).orElse(true);
    }

    /** Delivers one batch, and returns whether there may be more. */
    private boolean deliver(Held held, BooleanSupplier interrupted) throws HandlerFailure, InterruptedException {
        Page page = topic.query(() -> page(BATCH)).orElse(null);
        if (page == null) {
            group.call(new TopicCommand.Join(topic.name(), topic.type().name(), name))
                    .orThrow();
            return true;
        }
        if (page.messages().isEmpty()) {
            return false;
        }
        Stalls stalls = topic.consumers().stalls();
        OverloadWait overload = stalls.newWait(
                group.host(), WorkKind.CONSUMER, subject(), () -> !held.valid() || interrupted.getAsBoolean());
        // The handled messages may occupy the heap that the handler waits for.
        overload.beforePause(this::tryCommit);
        Runnable leaveGate = stalls.gate().enter(group.node());
        try {
            return overload.cover(() -> deliver(page, held, interrupted));
        } finally {
            leaveGate.run();
        }
    }

    private boolean deliver(Page page, Held held, BooleanSupplier interrupted) throws HandlerFailure {
        checkpoint = page.wanted();
        long deadline = Waits.deadline(group.host(), BATCH_TIME);
        int handled = 0;
        try {
            while (handled < page.messages().size()
                    && held.valid()
                    && Waits.left(group.host(), deadline).isPositive()) {
                progress.begin("its handler does not return", "offset " + page.offset(handled));
                handle(page, handled);
                progress.end();
                if (interrupted.getAsBoolean()) {
                    // The message does not count as handled: an interrupted handler may return early.
                    break;
                }
                handled++;
                handledTo = page.first() + handled;
                retry = RETRY_MIN;
            }
        } finally {
            commit();
        }
        return handled > 0;
    }

    private void commit() {
        long to = handledTo;
        if (to >= 0) {
            // Cleared first, because a refusal of this write leads here again.
            handledTo = -1;
            group.call(new TopicCommand.Commit(topic.name(), name, checkpoint, to));
            checkpoint = to;
        }
    }

    private void tryCommit() {
        long to = handledTo;
        try {
            commit();
        } catch (MusterException e) {
            handledTo = to;
        }
    }

    private void handle(Page page, int position) throws HandlerFailure {
        TopicMessage<T> message;
        try {
            message = topic.message(page, position);
        } catch (Unreadable newer) {
            throw newer;
        } catch (RuntimeException e) {
            throw new HandlerFailure(page.offset(position), e);
        }
        try {
            if (message.missed() > 0) {
                String warning = ServiceCodes.MESSAGES_TRIMMED + " consumer '" + name + "' missed " + message.missed()
                        + " trimmed messages of topic '" + topic.name()
                        + "': raise the retention, or use the policy REFUSE";
                Driver.LOG.log(Level.WARNING, warning);
                topic.consumers().stalls().listWarning(subject(), warning);
            }
            AcceptedWork.run(topic.name(), () -> {
                handler.handle(message);
                return message;
            });
        } catch (Throwable e) {
            throw new HandlerFailure(
                    page.offset(position),
                    Secrets.masked(UserFailures.unlessCrash(e), SensitiveValues.in(message.value())));
        } finally {
            // Clears any interrupt that the handler has left, which would end the consumer's loop. If the lock was
            // lost, the loop ends anyway.
            Thread.interrupted();
        }
    }

    private static final class HandlerFailure extends Exception {
        private static final long serialVersionUID = 1L;

        HandlerFailure(long offset, Throwable cause) {
            super(
                    "the message at offset " + offset
                            + " failed. Fix the handler, or seek past it with 'muster topics skip'",
                    cause);
        }
    }
}
