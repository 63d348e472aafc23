package io.muster.testing.combined;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;

/** The actions, log lines and first violation of one run, in the order of their times. */
final class Timeline {
    private static final int WIDTH = Integer.getInteger("muster.combined.width", 260);
    private static final long REPEAT_AFTER = 5_000;

    private record Line(long time, String who, String text) {}

    private final LongSupplier clock;
    private final List<Line> lines = new ArrayList<>();
    private Violation violation;

    Timeline(LongSupplier clock) {
        this.clock = clock;
    }

    long now() {
        return clock.getAsLong();
    }

    void note(String who, String text) {
        if (violation == null) {
            lines.add(new Line(now(), who, text));
        }
    }

    /** Records a violation without throwing, because a node would catch the exception of a callback. */
    void fail(String kind, String detail) {
        fail(kind, detail, null);
    }

    void fail(String kind, String detail, Throwable cause) {
        if (violation == null) {
            note("FAULT", kind + ": " + detail);
            violation = new Violation(kind, detail, cause);
        }
    }

    void throwIfFailed() {
        if (violation != null) {
            throw violation;
        }
    }

    /** Returns the lines, without those that a node has just written already. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        Map<String, Long> shown = new HashMap<>();
        for (Line line : lines) {
            Long before = line.who.startsWith("n") ? shown.put(line.who + line.text, line.time) : null;
            if (before == null || line.time - before > REPEAT_AFTER) {
                String cut = line.text.length() > WIDTH ? line.text.substring(0, WIDTH) + "..." : line.text;
                text.append(String.format(Locale.ROOT, "%7.3f %-5s %s%n", line.time / 1_000.0, line.who, cut));
            }
        }
        return text.toString();
    }
}
