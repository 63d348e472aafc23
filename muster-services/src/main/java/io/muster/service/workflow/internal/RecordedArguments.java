package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of an activity or the input of a child, as a journal keeps them for later replays.
 *
 * @param digest the first 64 bits of the SHA-256 of the encoded value
 * @param code the {@linkplain WorkflowType#fingerprint fingerprint} of the code that made the call
 * @param value the encoded value, or null if it is too large to keep
 */
public record RecordedArguments(
        long digest, long code, @Nullable Bytes value) {
    private static final int VALUE_MAX = 4 << 10;
    private static final int SHOWN_MAX = 600;
    private static final int BEFORE_DIFFERENCE = 100;

    /** The type of an activity or workflow, which understands its encoded arguments. */
    public interface Callee {
        /** Returns encoded arguments as text. */
        String print(Bytes encoded);

        /**
         * Returns encoded arguments with their JSON values in the form that versions up to shard level 4 may have
         * recorded.
         */
        Bytes withFormerJson(Bytes encoded);
    }

    /** Records the arguments of a call that the code of a workflow makes. */
    public static RecordedArguments of(WorkflowType caller, Bytes encoded) {
        return new RecordedArguments(
                digestOf(encoded), caller.fingerprint(), encoded.size() <= VALUE_MAX ? encoded : null);
    }

    private static long digestOf(Bytes encoded) {
        return Bytes.hash64(encoded.array());
    }

    /** Returns a copy without the value. The digest suffices to compare arguments. */
    public RecordedArguments withoutValue() {
        return new RecordedArguments(digest, code, null);
    }

    /** Returns the estimated heap bytes. */
    public long weight() {
        return value == null ? 32 : 64L + value.size();
    }

    /** Returns whether a replay passes the recorded arguments. */
    public boolean matches(Bytes actual, Callee callee) {
        try {
            return matches(actual) || matches(callee.withFormerJson(actual));
        } catch (RuntimeException undecodable) {
            return false;
        }
    }

    private boolean matches(Bytes actual) {
        return value != null ? value.equals(actual) : digest == digestOf(actual);
    }

    /** Returns whether the code that replays is the code that made the recorded call. */
    public boolean madeBy(WorkflowType replaying) {
        return code == replaying.fingerprint();
    }

    /** Shows the recorded and the actual arguments, around their first difference if they are long. */
    public String difference(Bytes actual, Callee callee) {
        String now = print(actual, callee);
        String then = value == null
                ? "a large value with the digest " + HexFormat.of().toHexDigits(digest)
                : print(value, callee);
        int same = 0;
        while (same < Math.min(then.length(), now.length()) && then.charAt(same) == now.charAt(same)) {
            same++;
        }
        int from = same < SHOWN_MAX / 2 ? 0 : same - BEFORE_DIFFERENCE;
        return "with " + shown(then, from) + ", but the code passes " + shown(now, from);
    }

    private static String shown(String text, int from) {
        return (from == 0 ? "" : "...") + Names.shown(text.substring(from), SHOWN_MAX);
    }

    private static String print(Bytes encoded, Callee callee) {
        try {
            return callee.print(encoded);
        } catch (RuntimeException typeHasChanged) {
            return "a value of " + encoded.size() + " bytes that no longer decodes";
        }
    }
}
