package io.muster.service.management.internal;

/** A request that the API refuses before it has any effect. */
final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final int status;
    final String code;

    Rejection(int status, String text) {
        super(text, null, false, false);
        this.status = status;
        this.code = switch (status) {
            case 401 -> "MUSTER-0770";
            case 403 -> "MUSTER-0771";
            case 429 -> "MUSTER-0773";
            default -> "MUSTER-0772";
        };
    }
}
