package io.muster.cdi;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects the warnings and errors that Muster logs until it is closed. */
public final class Warnings extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("io.muster");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private final Level before = logger.getLevel();

    public Warnings() {
        this(Level.WARNING);
    }

    /** Collects the messages from a level on. */
    public Warnings(Level lowest) {
        setLevel(lowest);
        if (!logger.isLoggable(lowest)) {
            logger.setLevel(lowest);
        }
        logger.addHandler(this);
    }

    /** Returns the messages that contain a text. */
    public List<String> with(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    @Override
    public void publish(LogRecord record) {
        if (record.getLevel().intValue() >= getLevel().intValue()) {
            lines.add(String.valueOf(record.getMessage()));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
        logger.setLevel(before);
    }
}
