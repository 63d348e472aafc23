package io.muster.inspect;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Removes deleted values from the files of one node. */
public interface Erasure {
    /**
     * Something that may still hold deleted values.
     *
     * @param member the id of the member, or an empty string for all of them
     * @param until the latest time at which it ends by itself, or null if none is known
     * @param remedy what ends it
     * @param failed true if the erasure should have removed it, and false if it is kept by design
     */
    record Holder(String member, String what, @Nullable Instant until, String remedy, boolean failed) {
        /** Returns a holder that an operator must remove. */
        public static Holder failure(String member, String what, String remedy) {
            return new Holder(member, what, null, remedy, true);
        }

        /** Returns a holder that all members keep by design. */
        public static Holder kept(String what, @Nullable Instant until, String remedy) {
            return new Holder("", what, until, remedy, false);
        }
    }

    /**
     * Erases what was deleted before this call, and returns what is left. One call may run at a time.
     *
     * @param awaitVoters returns once all voters with state have stored a group's entries up to an index, or throws
     */
    List<Holder> erase(Duration timeout, ObjLongConsumer<String> awaitVoters);
}
