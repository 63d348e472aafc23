package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import java.lang.reflect.Field;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One place where code obtains a value that can differ between replicas, or acts outside the state.
 *
 * @param kind the kind of value
 * @param what the call or field, such as {@code Instant.now()}
 * @param chain the calls that lead there
 * @param fix where and how to change the code
 * @param field the unreplicated field that the value is loaded from, or null
 */
public record Nondeterminism(
        Kind kind,
        String what,
        CallChain chain,
        Fix fix,
        @Nullable Field field) {

    /**
     * The change that removes an input.
     *
     * @param place the file and line, or empty if they are unknown
     * @param cause a text that is equal for all inputs that this change removes
     * @param injected whether the input is a whole injected object, so that the change covers all calls of it
     */
    public record Fix(String remedy, String place, String cause, boolean injected) {
        Fix(String remedy, String place, String cause) {
            this(remedy, place, cause, false);
        }
    }

    /** The verdicts of calls and fields, each with its remedy. */
    public enum Kind {
        SAFE(""),
        CLOCK("Use Replayable.clock(), or inject a @Deterministic Clock"),
        CALENDAR(CLOCK.remedy),
        RANDOM("Use Replayable.random(), or inject a @Deterministic RandomGenerator"),
        RANDOM_FIELD("Declare the field as a Random, and initialize it with Replayable.random()"),
        UUID("Write Replayable.randomUUID() instead"),
        FILES("Do the I/O in the caller and pass the data as an argument. " + Remedies.EFFECT),
        IO(FILES.remedy),
        HTTP(FILES.remedy),
        SEND(Remedies.EFFECT),

        /** A direct call of a job that has an effect or an input. */
        JOB(""),
        SERVICE("A write can only enqueue a job, start a workflow and publish to a durable topic, and cannot wait."
                + " Make other calls in the caller. " + Remedies.EFFECT),
        /** A transient message. It has no guarantees, so its receivers may tolerate repetitions. */
        HINT("Publish it in the caller, unless repetitions do no harm"),
        EVENT(Remedies.EVERY_NODE + ". " + Remedies.EFFECT),
        /** The registration of a meter that keeps reading an object after the write. */
        GAUGE("Register it in a bean that is not replicated, and let it call a read. For a gauge per key, do so at an"
                + " event from ApplyContext.publish(event), and for all keys at the event EventsMissed"),
        THREADS("Do the work on the thread that runs the write. " + Remedies.EFFECT),
        REQUEST(Remedies.IDENTITY),
        THREAD_LOCAL(Remedies.IDENTITY),
        NODE(Remedies.ARGUMENT),
        ENVIRONMENT(Remedies.ARGUMENT),
        /** Injected configuration whose value belongs to the release. It can differ only without releases. */
        SETTING(Remedies.ARGUMENT + ", or deploy muster.release=auto, which gives all replicas one value"),
        DEFAULTS("Name the zone, locale or charset with which the application runs"),
        IMPLICIT_DEFAULTS("Name the locale, zone or charset, such as Locale.ROOT"),
        IDENTITY("Derive the value from the object's fields"),

        LOCAL_STATE("Keep the value in a state field of a replicated bean"),
        UNKNOWN(Remedies.ARGUMENT + ". " + Remedies.EFFECT + ". " + Remedies.EVERY_NODE),
        MATH("Use StrictMath"),
        POWER("Use StrictMath"),
        /** Marks a container whose elements or keys have identity hash codes. It is no input yet. */
        HASHED(""),
        /** Marks a set or a map without a specified order. It is no input until code traverses it. */
        UNORDERED(""),
        /** A sequence in an unspecified order, or the current element of one. A sum or a sort removes this input. */
        PERMUTED(""),
        /** What a safe call takes from its JVM: an order that matters, an identity hash, a zone or a locale. */
        IMPLICIT("");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        String remedy() {
            return remedy;
        }

        /** Returns whether a call of this kind is known to do I/O. */
        public boolean isEffect() {
            return this == FILES || this == IO || this == HTTP || this == SEND;
        }

        /** Returns whether this kind arises inside a safe call. */
        public boolean isImplicit() {
            return compareTo(HASHED) >= 0;
        }

        /** Returns whether replicas get different values even if their machines and settings are the same. */
        public boolean alwaysDiffers() {
            return switch (this) {
                case CLOCK, CALENDAR, RANDOM, RANDOM_FIELD, UUID, IDENTITY, NODE -> true;
                default -> false;
            };
        }

        /** Returns whether a use deserves a warning even if its value reaches neither state nor result. */
        public boolean alwaysReported() {
            return switch (this) {
                case CLOCK, RANDOM, UUID, FILES, IO, HTTP, THREADS -> true;
                default -> false;
            };
        }

        /** Returns whether the call itself is the problem, whatever becomes of its result. */
        public boolean crossesBoundary() {
            return switch (this) {
                case HTTP, SEND, JOB, SERVICE, HINT, EVENT, GAUGE, REQUEST, UNKNOWN -> true;
                default -> false;
            };
        }
    }

    /** Returns what the {@link CallTable} lists a call as, or null if the call is safe or not listed. */
    public static @Nullable Kind of(ClassFile.Use call) {
        Kind kind = CallTable.verdict(call.owner(), call.method());
        return kind == Kind.SAFE || kind == Kind.GAUGE || kind == Kind.UNKNOWN ? null : kind;
    }

    /** Reports this input at the place of its fix. */
    public void report(Problems problems, Severity severity, String code, String where, String text) {
        problems.report(severity, code, where, text, fix.place(), cause(severity));
    }

    /** Returns a text that is equal for all uses of one field, and for all calls of one method. */
    public String cause(Severity severity) {
        return field == null ? severity + what + fix.remedy() : fix.cause();
    }
}
