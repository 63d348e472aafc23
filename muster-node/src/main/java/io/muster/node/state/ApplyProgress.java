package io.muster.node.state;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongSupplier;

/**
 * The time of an applier's last progress, used to tell a long restore or replay from a hang.
 *
 * <p>Written by the applier, read by any thread.
 */
public final class ApplyProgress {
    private final LongSupplier nanoTime;
    private volatile long last;

    public ApplyProgress(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.last = nanoTime.getAsLong();
    }

    /** Returns the current monotonic time. Any thread may call this. */
    long now() {
        return nanoTime.getAsLong();
    }

    /**
     * Records that the thread which applies entries has just made progress, so that it is not reported as hung. Returns
     * the current monotonic time.
     */
    long recordProgress() {
        long now = nanoTime.getAsLong();
        last = now;
        return now;
    }

    long stalledNanos(long nowNanos) {
        return Math.max(0, nowNanos - last);
    }

    /**
     * Wraps a stream so that each read counts as progress of the state machine. This keeps the loading of a large
     * snapshot from being mistaken for a hang.
     */
    InputStream with(InputStream in) {
        return new FilterInputStream(in) {
            @Override
            public int read() throws IOException {
                recordProgress();
                return in.read();
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = in.read(target, offset, length);
                if (count > 0) {
                    recordProgress();
                }
                return count;
            }
        };
    }

    /**
     * Wraps a stream so that each write counts as progress of the state machine. This keeps the writing of a large
     * snapshot from being mistaken for a hang.
     */
    OutputStream with(OutputStream out) {
        return new FilterOutputStream(out) {
            @Override
            public void write(int single) throws IOException {
                out.write(single);
                recordProgress();
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                out.write(source, offset, length);
                recordProgress();
            }
        };
    }
}
