package io.muster.apply;

import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Reads the log time of a snapshot without loading its state. */
public final class SnapshotTime {
    private SnapshotTime() {}

    /** Returns the time of the last write in a group's snapshot, in milliseconds since the epoch. */
    public static long of(String group, InputStream snapshot) {
        ReplicatedState head = new ReplicatedState(group, CommandHandler.NONE);
        try {
            head.loadHead(new StateFormat.Reader(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return head.logMillis();
    }
}
