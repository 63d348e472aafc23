package io.muster.service.backup.internal;

import io.muster.BackupException;
import io.muster.Host;
import io.muster.MusterNode;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Streams one backup without a temporary file.
 *
 * <p>The backup runs on its own thread and pauses at its first byte, so that a failed snapshot can still be reported as
 * an HTTP status. It hands its chunks to the thread that writes the response. A client that stops reading therefore
 * blocks only that thread, and the backup can time out and release its snapshots for the next backup.
 */
public final class BackupDownload extends OutputStream {
    /** How long a download may make no progress before it fails. */
    public static final Duration STALL = Duration.ofMinutes(1);

    /** The maximum size of a chunk. A slow client must read each chunk within {@link #STALL}. */
    private static final int CHUNK_BYTES = 64 << 10;

    /** A part of the backup. The last one has no bytes. */
    private static final class Chunk {
        final byte[] bytes;
        final CompletableFuture<Boolean> sent = new CompletableFuture<>();
        final CompletableFuture<Chunk> next = new CompletableFuture<>();

        Chunk(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    private final Host host;

    // Completed with the next chunk that the backup writes. Only the backup's thread uses this field.
    private CompletableFuture<Chunk> produced = new CompletableFuture<>();

    // The next chunk to send. Used only by the thread that starts the download, and then by the one that sends it.
    private CompletableFuture<Chunk> consumed = produced;

    private BackupDownload(Host host) {
        this.host = host;
    }

    /** Begins a backup, and returns when its first bytes are ready. {@code onEnd} runs when the backup has ended. */
    public static BackupDownload start(MusterNode node, String description, Duration timeout, Runnable onEnd) {
        BackupDownload download = new BackupDownload(node.host());
        Thread thread =
                download.host.system().start("muster-backup", () -> download.run(node, description, timeout, onEnd));
        try {
            download.await(download.consumed, timeout.plus(STALL));
        } catch (IOException e) {
            thread.interrupt();
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new BackupException(
                            BackupException.Reason.FAILED, "the backup did not begin: " + e.getMessage(), e);
        }
        return download;
    }

    private void run(MusterNode node, String description, Duration timeout, Runnable onEnd) {
        try {
            try {
                node.administration().backup(this, description, timeout);
            } finally {
                onEnd.run();
            }
            produced.complete(new Chunk(new byte[0]));
        } catch (RuntimeException | Error e) {
            produced.completeExceptionally(e);
        }
    }

    /** Writes the backup to the stream of a response. */
    public void send(OutputStream out) throws IOException {
        for (Chunk chunk = await(consumed, STALL); chunk.bytes.length > 0; chunk = await(consumed, STALL)) {
            consumed = chunk.next;
            try {
                out.write(chunk.bytes);
            } catch (IOException | RuntimeException e) {
                chunk.sent.completeExceptionally(e);
                throw e;
            }
            chunk.sent.complete(true);
        }
    }

    private <T> T await(CompletableFuture<T> future, Duration limit) throws IOException {
        try {
            return host.await(future, limit);
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no progress for " + limit.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = offset, end = offset + length; at < end; at += CHUNK_BYTES) {
            Chunk chunk = new Chunk(Arrays.copyOfRange(bytes, at, Math.min(end, at + CHUNK_BYTES)));
            produced.complete(chunk);
            produced = chunk.next;
            await(chunk.sent, STALL);
        }
    }
}
