package io.muster.cdi.extension;

import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ObserverMethod;
import jakarta.enterprise.inject.spi.ProcessObserverMethod;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs an action when the last startup observer of the application has ended. A late priority does not suffice: there
 * are two events, and a server may fire them once for each module. Thread-safe.
 */
final class StartupObservers {
    /** How long the action waits for observers that the container does not notify. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Set<String> PAYLOADS = Set.of(Object.class.getName(), "jakarta.servlet.ServletContext");

    private final Set<ObserverMethod<?>> pending = new HashSet<>();
    private @Nullable Runnable action;
    private int running;
    private CompletableFuture<Boolean> overdue = new CompletableFuture<>();

    /** Makes an observer report its end, if it observes the start. */
    synchronized <T> void track(ProcessObserverMethod<T, ?> event) {
        ObserverMethod<T> observer = event.getObserverMethod();
        if (observesStart(observer)
                && !observer.isAsync()
                && !Extension.class.isAssignableFrom(observer.getBeanClass())) {
            pending.add(observer);
            event.configureObserverMethod().notifyWith(context -> {
                onBegin();
                observer.notify(context);
                onEnd(observer);
            });
        }
    }

    private static boolean observesStart(ObserverMethod<?> observer) {
        return observer.getObservedType() == Startup.class
                || (observer.getObservedQualifiers().contains(Initialized.Literal.APPLICATION)
                        && PAYLOADS.contains(observer.getObservedType().getTypeName()));
    }

    private synchronized void onBegin() {
        running++;
        overdue.complete(false);
    }

    private synchronized void onEnd(ObserverMethod<?> observer) {
        running--;
        pending.remove(observer);
        advance();
    }

    /** Sets the action, and runs it at once if all observers have ended. */
    synchronized void afterAll(Runnable next) {
        action = next;
        advance();
    }

    private void advance() {
        Runnable due = action;
        overdue.complete(false);
        if (due == null || running > 0) {
            return;
        }
        if (pending.isEmpty()) {
            action = null;
            due.run();
            return;
        }
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        overdue = new CompletableFuture<Boolean>().completeOnTimeout(true, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        var _ = overdue.thenAccept(late -> {
            if (late) {
                Thread thread =
                        Thread.ofPlatform().name("muster-start").daemon().unstarted(this::giveUp);
                thread.setContextClassLoader(application);
                thread.start();
            }
        });
    }

    private synchronized void giveUp() {
        System.getLogger("io.muster.cdi")
                .log(
                        System.Logger.Level.WARNING,
                        "background work begins, although the container has not notified " + pending);
        pending.clear();
        advance();
    }
}
