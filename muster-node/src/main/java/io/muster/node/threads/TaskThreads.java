package io.muster.node.threads;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the kind of thread for tasks: virtual, except in Open Liberty.
 *
 * <p>A virtual thread pins its carrier while it loads a class, and Liberty's class loaders wait for a lock. If that
 * lock passes to a virtual thread while all carriers are pinned in this way, no virtual thread runs again.
 */
final class TaskThreads {
    private static final boolean VIRTUAL = suitsVirtualThreads(TaskThreads.class.getClassLoader());

    private TaskThreads() {}

    static Thread.Builder builder() {
        return VIRTUAL ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
    }

    private static boolean suitsVirtualThreads(@Nullable ClassLoader loader) {
        return loader == null || !loader.getClass().getName().startsWith("com.ibm.ws.classloading.");
    }
}
