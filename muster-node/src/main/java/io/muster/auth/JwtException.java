package io.muster.auth;

/** Thrown if a token or a key file is refused. The message has the cause and the remedy, and never a token or key. */
public final class JwtException extends Exception {
    private static final long serialVersionUID = 1L;

    JwtException(String message) {
        super(message);
    }
}
