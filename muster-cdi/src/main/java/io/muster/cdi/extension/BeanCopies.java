package io.muster.cdi.extension;

import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.replica.BeanCode;
import io.muster.cdi.extension.replica.BeanStateMachine;
import io.muster.cdi.extension.replica.CommandTable;
import io.muster.cdi.extension.replica.EventQueue;
import io.muster.cdi.extension.replica.ReplicaInstances;
import io.muster.cdi.extension.routing.CallRouter;
import io.muster.cdi.extension.validation.checks.Containment;
import io.muster.inspect.History;
import io.muster.spi.CommandHandler;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the copy of a group's beans for a rewind. While a thread uses a copy, its calls of a facade reach that copy,
 * and never a replica.
 *
 * <p>A copy gets no {@code @PreDestroy} call, which could close what it shares with the replica.
 */
final class BeanCopies {
    /** The parts of a copy, which are null while it is being made. */
    record Copy(
            @Nullable ReplicaInstances instances, @Nullable CallRouter router) {}

    private final Map<Thread, Copy> copies = new ConcurrentHashMap<>();
    private final MusterLifecycle lifecycle;

    BeanCopies(MusterLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @Nullable
    Copy current() {
        return copies.isEmpty() ? null : copies.get(Thread.currentThread());
    }

    void run(
            List<ReplicatedBean<?>> beans,
            BeanManager container,
            LocalState local,
            Supplier<ReplicaInstances> factory,
            BeanCode code,
            Consumer<CommandHandler> use) {
        String group = beans.getFirst().group();
        Containment.breach(beans, container).ifPresent(breach -> {
            throw History.refusal(
                    "a rewind of group " + group + " could affect the running application, because " + breach
                            + ". Restore a backup into another cluster. For later rewinds, keep such data in the"
                            + " bean's own fields or in a @Dependent bean, and move effects to a job"
                            + " or an observer");
        });
        Thread thread = Thread.currentThread();
        copies.put(thread, new Copy(null, null));
        try {
            ReplicaInstances plain = factory.get();
            copies.put(thread, new Copy(plain, null));
            plain.inject();
            plain.recordLocalState(local);
            BeanStateMachine machine = new BeanStateMachine(
                    lifecycle,
                    new CommandTable(group, beans),
                    beans,
                    plain,
                    new EventQueue(group, false, _ -> {}),
                    code);
            // Every entry is a replay, so none queues an event.
            machine.opened(Long.MAX_VALUE, Long.MAX_VALUE);
            copies.put(
                    thread,
                    new Copy(
                            plain,
                            new CallRouter(
                                    lifecycle,
                                    lifecycle::node,
                                    plain,
                                    Map.of(group, machine),
                                    lifecycle.deployment().config().calls(),
                                    (_, _) -> false,
                                    Map.of())));
            use.accept(machine);
        } finally {
            copies.remove(thread);
        }
    }
}
