package io.muster.service.management;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Closes a response when one read takes too long. The JDK's HTTP client limits only the wait for the headers. */
final class TimedInput extends FilterInputStream {
    private final Duration limit;

    TimedInput(InputStream in, Duration limit) {
        super(in);
        this.limit = limit;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<Boolean> _ =
                done.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> abandon());
        try {
            return in.read(bytes, offset, length);
        } catch (IOException e) {
            throw done.isDone() ? new IOException("no data for " + limit.toSeconds() + " s", e) : e;
        } finally {
            done.complete(true);
        }
    }

    private boolean abandon() {
        try {
            close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
