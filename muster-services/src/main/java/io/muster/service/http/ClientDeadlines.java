package io.muster.service.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits how long a thread of the server waits for its client. The JDK's server has only process-wide settings for
 * that. It uses blocking channels, so an interrupt closes the connection.
 */
final class ClientDeadlines {
    private static final int WRITE_BYTES = 64 << 10;

    private final Map<Thread, Long> waitingSince = new ConcurrentHashMap<>();
    private final long limitNanos;

    ClientDeadlines(Duration limit) {
        this.limitNanos = limit.toNanos();
    }

    /** Starts or restarts the current thread's wait. */
    void begin() {
        waitingSince.put(Thread.currentThread(), System.nanoTime());
    }

    /** Ends that wait. No interrupt reaches the thread afterwards. */
    void end() {
        waitingSince.remove(Thread.currentThread());
        Thread.interrupted();
    }

    void interruptLate() {
        for (Thread waiting : waitingSince.keySet()) {
            waitingSince.computeIfPresent(waiting, (thread, since) -> {
                if (System.nanoTime() - since > limitNanos) {
                    thread.interrupt();
                }
                return since;
            });
        }
    }

    /** Wraps a request body so that {@code readNBytes}, with which the API reads a whole body, has the time limit. */
    InputStream limit(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public byte[] readNBytes(int length) throws IOException {
                begin();
                try {
                    return in.readNBytes(length);
                } finally {
                    end();
                }
            }
        };
    }

    /**
     * Wraps a response body so that the time limit applies to each write. A long download or stream therefore continues
     * for as long as its client reads.
     */
    OutputStream limit(OutputStream body) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    for (int done = 0; done < length; done += WRITE_BYTES) {
                        begin();
                        body.write(bytes, offset + done, Math.min(WRITE_BYTES, length - done));
                        body.flush();
                    }
                } finally {
                    end();
                }
            }
        };
    }
}
