package io.muster.platform;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The source of SHA-256 digests, which every Java platform must have. */
public final class Sha256 {
    private Sha256() {}

    /** Returns a new digest, which is not thread-safe. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must have SHA-256", e);
        }
    }
}
