package io.muster.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The content of a file that a configuration key names, at one time. Messages name the file and never its content. */
@SuppressWarnings("ArrayRecordComponent") // equals compares the content
record CredentialFile(String key, String path, byte[] content) {
    private static final int BYTES_MAX = 1 << 20;

    static CredentialFile read(String key, String path) throws GeneralSecurityException {
        Path file = Path.of(path);
        if (!Files.isRegularFile(file)) {
            // The value may be a secret or a key that was given in place of its file, so it is not shown.
            throw new GeneralSecurityException(
                    key + ": does not name an existing file: give the path of a file, not its content."
                            + " A relative path starts at " + Path.of("").toAbsolutePath());
        }
        try (InputStream in = Files.newInputStream(file)) {
            CredentialFile read = new CredentialFile(key, path, in.readNBytes(BYTES_MAX + 1));
            if (read.content.length > BYTES_MAX) {
                throw read.invalid("is larger than 1 MiB: check the path");
            }
            return read;
        } catch (IOException e) {
            throw new GeneralSecurityException(
                    key + ": cannot read " + path + " (" + e + "): check its permissions", e);
        }
    }

    GeneralSecurityException invalid(String problem) {
        return new GeneralSecurityException(key + ": " + path + " " + problem);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CredentialFile file && Arrays.equals(content, file.content);
    }

    @Override
    public int hashCode() {
        return content.length;
    }
}
