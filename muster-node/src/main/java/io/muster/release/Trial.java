package io.muster.release;

import io.muster.codec.type.KeptCost;
import io.muster.codec.type.Losses;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of loading another release's state with this node's code.
 *
 * @param index the index of the state
 * @param failure why it could not be loaded or migrated, or null
 * @param losses the stored values that the code has no place for
 * @param nanos how long it took
 * @param pause what a switch with this state is expected to cost
 * @param kept the heap that the fields which the code lacks would take
 */
public record Trial(long index, @Nullable String failure, List<String> losses, long nanos, Pause pause, KeptCost kept) {
    /**
     * The prefix of a problem that reports lost values, which an operator can accept. Log entries hold it, and replicas
     * of all versions recognize it while they apply them. So these words are a stored format, and must not change.
     */
    public static final String LOSS = "it would lose ";

    /** The end of a problem whose fields are kept. Log entries hold it. */
    private static final String KEPT = " to keep it until its object is replaced";

    /** The maximum length of the list of lost values in a problem. It leaves room for the remedy in a log entry. */
    private static final int NAMES_CHARS_MAX = 130;

    /**
     * The predicted pause of a switch.
     *
     * @param nanos how long writes wait if the precopy has been copied before
     * @param wholeNanos how long they wait if it has not
     * @param bytes the size of the state, without its idempotency keys
     * @param precopyBytes the size of its precopy
     * @param keyNanos how much longer writes wait if the base has all idempotency keys
     */
    public record Pause(long nanos, long wholeNanos, long bytes, long precopyBytes, long keyNanos) {
        /** The prediction for a state that was not measured. */
        public static final Pause UNKNOWN = new Pause(0, 0, 0, 0, 0);
    }

    /** Returns the outcome of a load that has failed or was not needed. */
    public static Trial unmeasured(long index, @Nullable String failure, long nanos) {
        return new Trial(index, failure, List.of(), nanos, Pause.UNKNOWN, new KeptCost());
    }

    /** Returns this outcome without the losses that some earlier results of {@link #problem} name. */
    public Trial without(List<String> problems) {
        List<String> rest =
                losses.stream().filter(loss -> !isNamed(loss, problems)).toList();
        return new Trial(index, failure, rest, nanos, pause, kept);
    }

    /** Returns this outcome without the JSON properties that the writer of the state does not read either. */
    public Trial withoutDerived(@Nullable CodeOutline writer) {
        List<String> rest = losses.stream()
                .filter(loss -> writer == null || !writer.derives(loss))
                .toList();
        return new Trial(index, failure, rest, nanos, pause, kept);
    }

    private static boolean isNamed(String loss, List<String> problems) {
        Pattern name = Pattern.compile("(" + LOSS + "|, )" + Pattern.quote(shown(loss)) + "[,.] ");
        return problems.stream().anyMatch(name.asPredicate());
    }

    private static String shown(String loss) {
        return ReleaseEntry.text(loss.length() <= NAMES_CHARS_MAX ? loss : loss.substring(0, NAMES_CHARS_MAX) + "..");
    }

    /** Returns why the release must not take the state, with the remedy, or null if it may. */
    public @Nullable String problem(boolean lossAccepted) {
        return problem(lossAccepted, false);
    }

    /** Returns whether a switch can keep the lost fields. A migration that runs again would count them twice. */
    public boolean canKeepFields() {
        return losses.stream().noneMatch(Losses::isOfMigration);
    }

    /** Returns the fields that a result of {@link #problem} names, such as {@code Order.region}. */
    public static List<String> fieldsIn(String problem) {
        int start = problem.indexOf(LOSS);
        int end = problem.indexOf(". ", start);
        return start < 0 || end < 0
                ? List.of()
                : Stream.of(problem.substring(start + LOSS.length(), end).split(", ", -1))
                        .map(loss -> loss.split(" ", 2)[0])
                        .filter(name -> name.matches("[^.]+\\.[^.]+"))
                        .toList();
    }

    /** Like {@link #problem(boolean)}, for a switch that does or does not keep the fields that it can. */
    public @Nullable String problem(boolean lossAccepted, boolean keepsFields) {
        if (failure != null || losses.isEmpty() || lossAccepted) {
            return failure;
        }
        StringJoiner names = new StringJoiner(", ");
        for (String loss : losses) {
            if (names.length() > 0 && names.length() + ", ".length() + loss.length() > NAMES_CHARS_MAX) {
                names.add("..");
                break;
            }
            names.add(shown(loss));
        }
        String remedy = Objects.requireNonNullElse(
                Losses.remedy(losses), "Keep it in the code, name it in @Formerly or @Dropped");
        return LOSS + names + ". " + remedy + ", or run 'muster release accept-loss'"
                + (keepsFields && Losses.remedy(losses) == null ? KEPT : "");
    }
}
