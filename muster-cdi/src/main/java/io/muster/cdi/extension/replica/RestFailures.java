package io.muster.cdi.extension.replica;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the HTTP status of a {@code WebApplicationException} thrown by a write. It uses reflection, because Jakarta
 * REST is optional, and loads only the classes listed here.
 */
final class RestFailures {
    /** The status of an exception that has none. */
    static final int NONE = 0;

    private static final String PACKAGE = "jakarta.ws.rs.";
    private static final String BASE = PACKAGE + "WebApplicationException";
    private static final String RESPONSE = PACKAGE + "core.Response";

    /**
     * The standard exception classes and the status that each implies. An implied status is not stored, so the bytes
     * equal those of versions that store no status.
     */
    private static final Map<String, Integer> STANDARD = Map.ofEntries(
            Map.entry(PACKAGE + "BadRequestException", 400),
            Map.entry(PACKAGE + "NotAuthorizedException", 401),
            Map.entry(PACKAGE + "ForbiddenException", 403),
            Map.entry(PACKAGE + "NotFoundException", 404),
            Map.entry(PACKAGE + "NotAllowedException", 405),
            Map.entry(PACKAGE + "NotAcceptableException", 406),
            Map.entry(PACKAGE + "NotSupportedException", 415),
            Map.entry(PACKAGE + "InternalServerErrorException", 500),
            Map.entry(PACKAGE + "ServiceUnavailableException", 503),
            Map.entry(PACKAGE + "RedirectionException", NONE),
            Map.entry(PACKAGE + "ClientErrorException", NONE),
            Map.entry(PACKAGE + "ServerErrorException", NONE));

    private RestFailures() {}

    /** Returns the status that must be stored with an exception, or {@link #NONE}. */
    static int statusToStore(Throwable thrown) {
        return impliedStatus(thrown.getClass().getName()) == NONE ? status(thrown) : NONE;
    }

    /** Returns the status that all exceptions of a class have, or {@link #NONE}. */
    static int impliedStatus(String className) {
        return STANDARD.getOrDefault(className, NONE);
    }

    /** Returns the status of an exception, or {@link #NONE}. */
    static int status(Throwable thrown) {
        for (Class<?> type = thrown.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals(BASE)) {
                try {
                    var getResponse = type.getMethod("getResponse");
                    return (Integer)
                            getResponse.getReturnType().getMethod("getStatus").invoke(getResponse.invoke(thrown));
                } catch (ReflectiveOperationException | RuntimeException e) {
                    return NONE;
                }
            }
        }
        return NONE;
    }

    /**
     * Creates an exception with a status: of the named class if that is a standard one, otherwise of the standard class
     * for the status, otherwise a {@code WebApplicationException}.
     *
     * @return null if Jakarta REST is not available
     */
    static @Nullable Throwable create(String className, @Nullable String message, int status) {
        String standard = STANDARD.containsKey(className) || className.equals(BASE)
                ? className
                : STANDARD.entrySet().stream()
                        .filter(entry -> entry.getValue() == status)
                        .map(Map.Entry::getKey)
                        .findAny()
                        .orElse(BASE);
        Throwable created = instantiate(standard, message, status);
        // Fall back to the base class, because NotAllowedException may require a header.
        return created == null ? instantiate(BASE, message, status) : created;
    }

    private static @Nullable Throwable instantiate(String className, @Nullable String message, int status) {
        try {
            Class<?> response = Class.forName(RESPONSE);
            var start = response.getMethod("status", int.class);
            Object built = start.getReturnType().getMethod("build").invoke(start.invoke(null, status));
            return Class.forName(className)
                    .asSubclass(Throwable.class)
                    .getConstructor(String.class, response)
                    .newInstance(message, built);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
