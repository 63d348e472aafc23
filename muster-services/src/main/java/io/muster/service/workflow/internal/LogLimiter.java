package io.muster.service.workflow.internal;

import io.muster.Host;
import io.muster.service.internal.Driver;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Logs a few warnings a minute for each subject, and counts the others. This class is thread-safe. */
final class LogLimiter {
    static final int LINES = 10;
    private static final Duration WINDOW = Duration.ofMinutes(1);

    private final Host host;
    private final Map<String, Window> windows = new HashMap<>();

    private static final class Window {
        long began;
        int lines;
        long suppressed;
    }

    LogLimiter(Host host) {
        this.host = host;
    }

    /**
     * Logs a warning, or a debug line if the subject has used up its quota. Subjects are never forgotten, so the caller
     * must bound their number.
     */
    void warn(String subject, String text, @Nullable Throwable cause) {
        long suppressed = admit(subject);
        Driver.LOG.log(
                suppressed < 0 ? Level.DEBUG : Level.WARNING,
                suppressed > 0 ? text + " (" + suppressed + " such lines were left out before this one)" : text,
                cause);
    }

    /** Returns the number of lines left out since the last one, or -1 to leave this one out. */
    private synchronized long admit(String subject) {
        long now = host.nanoTime();
        Window window = windows.computeIfAbsent(subject, _ -> new Window());
        if (window.lines == 0 || now - window.began >= WINDOW.toNanos()) {
            window.began = now;
            window.lines = 0;
        }
        if (window.lines == LINES) {
            window.suppressed++;
            return -1;
        }
        window.lines++;
        long suppressed = window.suppressed;
        window.suppressed = 0;
        return suppressed;
    }
}
