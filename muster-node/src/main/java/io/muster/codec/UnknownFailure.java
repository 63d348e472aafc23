package io.muster.codec;

import org.jspecify.annotations.Nullable;

/**
 * The class name and message of an exception that is not registered or could not be rebuilt.
 *
 * @param className binary name of its class; never loaded
 */
public record UnknownFailure(String className, @Nullable String message) implements Failure {}
