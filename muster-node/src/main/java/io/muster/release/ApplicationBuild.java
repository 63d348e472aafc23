package io.muster.release;

import io.muster.codec.CommandSchema;
import io.muster.codec.msgpack.MalformedValueException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes one build of an application's state machine, for the checks of a group that has no active release.
 *
 * @param fingerprint returns a hash of all code that a command can run; the first call may take long
 * @param commands the schema of the commands that this build can read
 * @param outline returns what this build stores and offers, or null if that is not known; a call may take long
 * @param decoder decodes a command on any thread without running it, and throws what that throws
 */
public record ApplicationBuild(
        LongSupplier fingerprint,
        CommandSchema commands,
        Supplier<@Nullable CodeOutline> outline,
        Consumer<byte[]> decoder) {

    /**
     * Returns the exception with which a constructor, a codec or the JDK rejects a value of a command, or null if none
     * does. Any other failure is left to the code that runs the command.
     */
    public @Nullable RuntimeException rejection(byte[] command) {
        try {
            decoder.accept(command);
            return null;
        } catch (RuntimeException e) {
            return MalformedValueException.isLocal(e) ? e : null;
        } catch (Error e) {
            return null;
        }
    }
}
