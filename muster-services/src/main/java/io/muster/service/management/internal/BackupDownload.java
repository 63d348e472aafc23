package io.muster.service.management.internal;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.Host;
import io.muster.service.Services;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Streams one backup without a temporary file. The backup runs on its own thread and stops at its first byte, so that a
 * failure of the snapshots still becomes an HTTP status.
 */
final class BackupDownload extends OutputStream {
    private static final Duration HANDOVER = Duration.ofSeconds(30);
    private static final Duration TRANSFER = Duration.ofHours(6);

    private final Host host;
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<OutputStream> destination = new CompletableFuture<>();
    private final CompletableFuture<Backup> ended = new CompletableFuture<>();

    private BackupDownload(Host host) {
        this.host = host;
    }

    static ApiResponse start(Services services, Duration timeout, AtomicBoolean busy) {
        BackupDownload download = new BackupDownload(services.node().host());
        if (!busy.compareAndSet(false, true)) {
            throw new Rejection(429, "this node is already sending a backup: wait for its end, or ask another node");
        }
        Thread thread = download.host.start("muster-backup", () -> download.run(services, timeout, busy));
        try {
            download.await(download.begun, timeout.plus(HANDOVER));
        } catch (IOException e) {
            thread.interrupt();
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new BackupException(
                            BackupException.Reason.FAILED, "the backup did not begin: " + e.getMessage(), e);
        }
        return ApiResponse.of(200, "application/octet-stream", out -> {
                    download.destination.complete(out);
                    try {
                        download.await(download.ended, TRANSFER);
                    } finally {
                        download.ended.cancel(false);
                    }
                })
                .with("Content-Disposition", "attachment; filename=\"muster.backup\"");
    }

    private void run(Services services, Duration timeout, AtomicBoolean busy) {
        try {
            Backup backup;
            try {
                backup = services.backup(this, timeout);
            } finally {
                busy.set(false);
            }
            ended.complete(backup);
        } catch (RuntimeException | Error e) {
            begun.completeExceptionally(e);
            ended.completeExceptionally(e);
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
        if (ended.isDone()) {
            throw new IOException("the response has ended");
        }
        begun.complete(true);
        await(destination, HANDOVER).write(bytes, offset, length);
    }
}
