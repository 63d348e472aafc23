package io.muster.testing.combined;

/** A broken guarantee. Equal kinds are counted together in the summary of many seeds. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String kind;

    Violation(String kind, String detail, Throwable cause) {
        super(kind + ": " + detail, cause);
        this.kind = kind;
    }

    String kind() {
        return kind;
    }
}
