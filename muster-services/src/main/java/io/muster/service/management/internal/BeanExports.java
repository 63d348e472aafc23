package io.muster.service.management.internal;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.codec.view.StateObject;
import io.muster.codes.NodeCodes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the exports of one node, one at a time. Thread-safe.
 *
 * <p>The first line of an export states its number of entries, from which a client tells its progress and whether it
 * has received everything.
 */
final class BeanExports {
    /** The time without progress after which an export gives way to a new one. */
    static final Duration STALL = Duration.ofMinutes(1);

    static final String LINES = "application/x-ndjson";

    private final Host host;
    private final LongPredicate fits;
    private final @Nullable Path directory;
    private final AtomicReference<@Nullable Download> current = new AtomicReference<>();

    BeanExports(Host host, @Nullable Path directory, LongPredicate fits) {
        this.fits = fits;
        this.directory = directory;
        this.host = host;
    }

    /**
     * Lets {@code content} capture the parts of an export, and returns the response that streams them as JSON Lines.
     */
    ApiResponse lines(boolean unmasked, Duration timeout, Consumer<DataExport> content) {
        Download download = begin(host.nanoTime() + timeout.toNanos());
        boolean captured = false;
        try {
            DataExport export = new DataExport(download.spool, unmasked);
            content.accept(export);
            download.activeAt = host.nanoTime();
            captured = true;
            return ApiResponse.of(200, LINES, out -> download.send(export, out))
                    .with("Content-Disposition", "attachment; filename=\"export.jsonl\"");
        } finally {
            if (!captured) {
                download.end();
            }
        }
    }

    /** Ends the running export, and deletes its file. */
    void cancel() {
        Download running = current.get();
        if (running != null) {
            running.end();
        }
    }

    private Download begin(long deadline) {
        Download download =
                new Download(new ExportSpool(directory, fits, () -> host.nanoTime() - deadline > 0), deadline);
        Download other = current.get();
        if ((other != null && host.nanoTime() - other.activeAt < STALL.toNanos())
                || !current.compareAndSet(other, download)) {
            throw new Rejection(429, "this node is already sending an export: wait for its end, or ask another node");
        }
        if (other != null) {
            other.end();
        }
        return download;
    }

    static ServiceException failed(StateObject bean, String why) {
        return new ServiceException(
                NodeCodes.BEAN_NOT_EXPORTED,
                ServiceException.Reason.CONFLICT,
                "the bean " + bean.name() + " was not exported: " + why);
    }

    /** One export, from its capture to its last byte. */
    private final class Download {
        final ExportSpool spool;
        volatile long activeAt;

        Download(ExportSpool spool, long activeAt) {
            this.spool = spool;
            this.activeAt = activeAt;
        }

        void send(DataExport export, OutputStream out) throws IOException {
            String last;
            try {
                last = export.send(watched(out));
            } finally {
                end();
            }
            out.write(last.getBytes(StandardCharsets.UTF_8));
        }

        private OutputStream watched(OutputStream out) {
            return new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    write(new byte[] {(byte) value}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    if (!Download.this.equals(current.get())) {
                        throw new IOException("an erasure has ended the export, or it has stalled and was replaced");
                    }
                    out.write(bytes, offset, length);
                    activeAt = host.nanoTime();
                }
            };
        }

        void end() {
            current.compareAndSet(this, null);
            spool.close();
        }
    }
}
