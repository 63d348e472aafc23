package io.muster.runtimes.orders;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Holds transactions just before or just after their commit, until the suite kills the process. */
@ApplicationScoped
public class Pauses {
    private final Set<String> armed = ConcurrentHashMap.newKeySet();
    private final Set<String> reached = ConcurrentHashMap.newKeySet();

    @Inject
    Instance<TransactionSynchronizationRegistry> bean;

    @Resource
    TransactionSynchronizationRegistry resource;

    /** Returns the registry, which is only a bean in Quarkus and only a resource in Open Liberty. */
    public TransactionSynchronizationRegistry transaction() {
        return bean.isResolvable() ? bean.get() : resource;
    }

    /** Holds the transaction with an id such as {@code after-step}. A restart forgets it. */
    public boolean arm(String id) {
        return armed.add(id);
    }

    public boolean reached(String id) {
        return reached.contains(id);
    }

    /** Marks the current transaction as that of a place. */
    public void at(String place, String id) {
        transaction().registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                hold("before-" + place, id);
            }

            @Override
            public void afterCompletion(int status) {
                hold("after-" + place, id);
            }
        });
    }

    /** Holds the calling thread if its id is that of a point, and is armed. */
    public void hold(String point, String id) {
        if (point.equals(id) && armed.contains(id)) {
            reached.add(id);
            new CompletableFuture<Void>().join();
        }
    }
}
