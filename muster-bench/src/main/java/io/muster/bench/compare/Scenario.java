package io.muster.bench.compare;

import java.util.List;
import java.util.Locale;

/**
 * One row of the comparison.
 *
 * @param origin where the calls start
 * @param reads whether the calls are linearizable reads instead of writes
 * @param callers the number of concurrent calls; in an open loop, the calls per second
 * @param bytes the size of a command
 */
record Scenario(Origin origin, boolean reads, int callers, int bytes) {
    /** The largest commands come last, because they leave the most work for the disk. */
    static final List<Scenario> ALL = List.of(
            write(Origin.LEADER, 256),
            write(Origin.LEADER, 64),
            write(Origin.LEADER, 16),
            write(Origin.LEADER, 1),
            write(Origin.FRONT_END, 256),
            write(Origin.FRONT_END, 64),
            write(Origin.FRONT_END, 16),
            write(Origin.FRONT_END, 1),
            write(Origin.OPEN_LOOP, 10_000),
            new Scenario(Origin.LEADER, true, 64, 16),
            new Scenario(Origin.FRONT_END, true, 64, 16),
            write(Origin.FOLLOWER, 64),
            new Scenario(Origin.LEADER, false, 64, 256),
            new Scenario(Origin.LEADER, false, 64, 4096));

    enum Origin {
        /** Virtual threads in the leader's process, each waiting for its call. */
        LEADER,
        /** The same in a follower's process. */
        FOLLOWER,
        /** A fourth process, over one pipelined connection to the leader's {@link FrontEnd}. */
        FRONT_END,
        /** One thread in the leader's process, which starts calls at random times and does not wait. */
        OPEN_LOOP
    }

    private static Scenario write(Origin origin, int callers) {
        return new Scenario(origin, false, callers, 16);
    }

    /** Returns the name in result files and on the command line, such as {@code leader/write/64/16}. */
    String key() {
        return origin.name().toLowerCase(Locale.ROOT) + (reads ? "/read/" : "/write/") + callers + "/" + bytes;
    }

    static Scenario parse(String key) {
        String[] parts = key.split("/", -1);
        return new Scenario(
                Origin.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts[1].equals("read"),
                Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
    }

    String title() {
        String size = bytes == 16 ? "" : bytes < 1024 ? " of " + bytes + " B" : " of " + bytes / 1024 + " KiB";
        String calls = (reads ? "reads" : "writes") + size;
        String count = ", " + callers + (callers == 1 ? " caller" : " callers");
        return switch (origin) {
            case LEADER -> calls + " in the leader" + count;
            case FOLLOWER -> calls + " in a follower" + count;
            case FRONT_END -> calls + " by front end" + count;
            case OPEN_LOOP -> String.format(Locale.ROOT, "%,d %s a second", callers, calls);
        };
    }
}
