package io.muster.node.events;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Logs what a listener or a subscriber has thrown. Printing it runs user code too, which may throw in turn. */
final class CallbackFailures {
    private CallbackFailures() {}

    static void log(Logger log, String message, Throwable failure) {
        try {
            log.log(Level.WARNING, message, failure);
        } catch (Throwable unprintable) {
            log.log(Level.WARNING, message + ": " + failure.getClass().getName());
        }
    }
}
