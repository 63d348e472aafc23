package io.muster.service.entity.internal;

import io.muster.service.entity.internal.NestedRequest.Standing;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.Replies;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells waiting entities what holds up their calls to the entities of one shard, and withdraws such calls. */
final class NestedCalls {
    private final EntityWorker worker;

    NestedCalls(EntityWorker worker) {
        this.worker = worker;
    }

    Standing standing(NestedRequest.Call call) {
        return worker.locked(() -> {
            Activation entity = worker.find(call.to());
            if (entity == null || !worker.leader().active()) {
                return Standing.FREE;
            }
            return call.persisted()
                    ? worker.leader().read(inboxes -> stored(entity, call.id(), inboxes))
                    : bestEffort(entity, call.id());
        });
    }

    private static Standing bestEffort(Activation entity, String id) {
        Activation.Job job = entity.nested.get(id);
        if (job == null) {
            return Standing.FREE;
        }
        return entity.mailbox.contains(job) ? new Standing(holdersOfAllThreads(entity), true) : running(entity, id);
    }

    private Standing stored(Activation entity, String id, Inboxes inboxes) {
        Inboxes.Message message = inboxes.message(id);
        Inboxes.Message first = inboxes.first(entity.address());
        if (message == null || first == null || !message.inInbox()) {
            return Standing.FREE;
        }
        if (entity.delivering.contains(id)) {
            return running(entity, id);
        }
        boolean inOrder = entity.type().concurrency() == 1;
        // A call may be withdrawn only if no earlier leader can have delivered its message. Such a leader may have run
        // the method and committed its SQL.
        boolean untouched = message.failure().isEmpty()
                && (message.token() == worker.leader().token()
                        || (inOrder && !first.id().equals(id)));
        Activation.Waiting resumed = entity.resumedWait;
        if (inOrder && resumed != null && resumed.serving().equals(first.id())) {
            return new Standing(List.of(resumed.on()), untouched);
        }
        return new Standing(holdersOfAllThreads(entity), untouched);
    }

    private static Standing running(Activation entity, String id) {
        return new Standing(
                entity.waits.stream()
                        .filter(waiting -> waiting.serving().equals(id))
                        .map(Activation.Waiting::on)
                        .toList(),
                false);
    }

    /** Returns the waits of an entity if they block all its threads, and otherwise an empty list. */
    private static List<NestedRequest.Wait> holdersOfAllThreads(Activation entity) {
        int threads = entity.evicting ? 1 : entity.type().concurrency();
        return entity.waits.size() < threads
                ? List.of()
                : entity.waits.stream().map(Activation.Waiting::on).toList();
    }

    /**
     * Removes a call if it is still blocked and has not begun. Completes {@code result} with whether it was removed.
     */
    void withdraw(NestedRequest.Call call, CompletableFuture<Boolean> result) {
        worker.change(() -> {
            Standing standing = standing(call);
            Activation entity = worker.find(call.to());
            if (entity == null || !standing.withdrawable() || standing.behind().isEmpty()) {
                result.complete(false);
            } else if (call.persisted()) {
                withdrawStored(entity, call.id(), result);
            } else {
                Activation.Job job = entity.nested.get(call.id());
                if (job != null && entity.mailbox.remove(job)) {
                    job.withdraw();
                    worker.count(entity, "withdrawn");
                }
                result.complete(job != null);
            }
        });
    }

    /**
     * Removes a stored call through the log. Until that is applied, the message is marked as being delivered, so that
     * no delivery begins.
     */
    private void withdrawStored(Activation entity, String id, CompletableFuture<Boolean> result) {
        entity.delivering.add(id);
        InboxCommand removal = new InboxCommand.Done(id, Replies.Kind.DROPPED, Replies.WITHDRAWN, null, List.of());
        Runnable release = () -> worker.change(() -> {
            entity.delivering.remove(id);
            worker.dispatch(entity);
            result.complete(false);
        });
        boolean started = worker.leader()
                .start(
                        "muster-entity",
                        () -> {
                            try {
                                if (worker.leader().write(removal).position() != 0) {
                                    worker.count(entity, "withdrawn");
                                    result.complete(true);
                                }
                            } finally {
                                release.run();
                            }
                        },
                        release);
        if (!started) {
            release.run();
        }
    }
}
