package io.muster.auth;

import io.muster.codes.NodeCodes;
import io.muster.platform.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The parsed content of a small text file that may be replaced at any time. While the file is missing or invalid, its
 * last valid content stays in use. Content is compared because time stamps miss a swapped link. It is thread-safe.
 */
final class ReloadedFile<T> {
    private static final int BYTES_MAX = 1 << 20;
    private static final long PAUSE_NANOS = 200_000_000;
    private static final long WAIT_MILLIS = 1000;

    interface Parser<T> {
        T parse(String text) throws GeneralSecurityException;
    }

    private record Content<T>(String text, T value) {}

    private final String key;
    private final Path path;
    private final Parser<T> parser;
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> reading = new AtomicReference<>();
    private volatile Content<T> content;
    private volatile long readAt = System.nanoTime();
    private volatile @Nullable String warning;

    ReloadedFile(String key, Path path, Parser<T> parser) throws JwtException {
        this.key = key;
        this.path = path;
        this.parser = parser;
        this.content = read(null);
    }

    /**
     * Returns the parsed content of the file. Rereads the file first if at least 200 ms have passed since the last
     * read.
     */
    T get() {
        if (System.nanoTime() - readAt >= PAUSE_NANOS) {
            reload();
        }
        return content.value();
    }

    void reload() {
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        CompletableFuture<Boolean> other = reading.compareAndExchange(null, own);
        if (other != null) {
            // Wait for the running reload, since the cached content may hold a key that was removed long ago. The
            // timeout completes the shared future, so a hung read delays no later caller.
            other.completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
            return;
        }
        try {
            content = read(content);
            warning = null;
        } catch (JwtException e) {
            String text = NodeCodes.FILE_NOT_RELOADED + " " + e.getMessage() + ". Its previous content stays in use";
            if (!text.equals(warning)) {
                System.getLogger("io.muster.auth").log(Level.WARNING, text);
            }
            warning = text;
        } finally {
            readAt = System.nanoTime();
            reading.set(null);
            own.complete(true);
        }
    }

    @Nullable
    String warning() {
        return warning;
    }

    private Content<T> read(@Nullable Content<T> previous) throws JwtException {
        if (!Files.isRegularFile(path)) {
            // The value may be a token or a secret that was given in place of its file, so it is not shown.
            throw new JwtException(key + ": does not name an existing file: give the path of a file, not its content");
        }
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new JwtException(key + ": " + path + " is larger than 1 MiB: check the path");
            }
            String text = TextFiles.decodeList(bytes).strip();
            return previous != null && previous.text().equals(text)
                    ? previous
                    : new Content<>(text, parser.parse(text));
        } catch (IOException e) {
            throw new JwtException(key + ": cannot read " + path + " (" + e + "): check its permissions");
        } catch (GeneralSecurityException e) {
            throw new JwtException(key + ": cannot use " + path + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new JwtException(key + ": " + path + " is damaged (" + e.getMessage() + "): replace it");
        }
    }
}
