package io.muster.service.workflow.internal;

import io.muster.Host;
import io.muster.service.internal.Driver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Finds workflow code that blocks or computes for seconds between two steps. This class is thread-safe. */
final class CodeWatchdog {
    static final Duration LIMIT = Duration.ofSeconds(3);

    private final Host host;
    private final BiConsumer<Watch, Throwable> report;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

    /** Watches the thread of one replay. */
    final class Watch {
        final String type;
        final String key;
        private final Thread thread = Thread.currentThread();
        private volatile long since;
        private volatile boolean inCode;

        private Watch(String type, String key) {
            this.type = type;
            this.key = key;
        }

        void start() {
            enterCode();
            watches.add(this);
        }

        void enterCode() {
            since = host.nanoTime();
            inCode = true;
        }

        void leaveCode() {
            inCode = false;
        }

        void close() {
            watches.remove(this);
        }
    }

    CodeWatchdog(Host host, BiConsumer<Watch, Throwable> report) {
        this.host = host;
        this.report = report;
    }

    /** Returns a watch for the calling thread. The caller must start it. */
    Watch watch(String type, String key) {
        return new Watch(type, key);
    }

    /** Reports, once each, the replays that have stayed in workflow code too long. Returns the next delay. */
    Duration look() {
        long now = host.nanoTime();
        for (Watch watch : watches) {
            if (watch.inCode && now - watch.since >= LIMIT.toNanos()) {
                watch.inCode = false;
                Throwable where = new Throwable("the stack of the workflow's thread");
                where.setStackTrace(watch.thread.getStackTrace());
                report.accept(watch, where);
            }
        }
        return Driver.IDLE;
    }
}
