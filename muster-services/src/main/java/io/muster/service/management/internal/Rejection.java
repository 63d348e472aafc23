package io.muster.service.management.internal;

import io.muster.codes.ServiceCodes;

/** A request that the API refuses before it has any effect. */
final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final int status;
    final String code;

    Rejection(int status, String text) {
        super(text, null, false, false);
        this.status = status;
        this.code = switch (status) {
            case 401 -> ServiceCodes.UNAUTHENTICATED;
            case 403 -> ServiceCodes.FORBIDDEN;
            case 429 -> ServiceCodes.TOO_MANY_REQUESTS;
            default -> ServiceCodes.BAD_REQUEST;
        };
    }
}
