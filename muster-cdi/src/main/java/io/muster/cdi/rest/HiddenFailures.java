package io.muster.cdi.rest;

import io.muster.ApplicationFailedException;
import io.muster.MusterException;
import io.muster.status.HttpStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;

/** Logs the failures whose message an HTTP response leaves out, as a runtime logs an exception without a mapper. */
final class HiddenFailures {
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private HiddenFailures() {}

    /** Logs an answer that {@link ErrorAnswer#afterWrites} has replaced. The node has reported the reason itself. */
    static void logReplaced(ErrorAnswer answer) {
        LOG.log(Level.DEBUG, "a request was answered with status " + answer.status() + " and " + answer.body());
    }

    static void log(MusterException failure) {
        if (!ErrorAnswer.isHidden(failure)) {
            return;
        }
        Throwable shown = failure;
        if (failure instanceof ApplicationFailedException application) {
            // The application's message may quote a sensitive value, which only the replicas could mask.
            shown = new ApplicationFailedException(application.className(), null);
            shown.setStackTrace(Objects.<Throwable>requireNonNullElse(failure.getCause(), failure)
                    .getStackTrace());
        }
        // Callers repeat a request that may still succeed, and the node has reported the reason itself.
        Level level = failure.retryable() ? Level.DEBUG : Level.WARNING;
        LOG.log(level, failure.code() + " a request was answered with status " + HttpStatus.of(failure), shown);
    }
}
