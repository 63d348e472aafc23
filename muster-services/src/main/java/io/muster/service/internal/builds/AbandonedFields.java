package io.muster.service.internal.builds;

import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.question.Question;
import io.muster.question.Replies;
import io.muster.service.internal.Members;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the fields for which values are refused, although no member runs a build that has them. A node asks the other
 * members about each field that it has met. A client leaves that to the members. This class is thread-safe.
 */
final class AbandonedFields {
    private static final Question<Fields, Answer> SURVEY =
            new Question<>("muster.builds.fields", ServiceCodecs.body(Fields.class), ServiceCodecs.body(Answer.class));
    private static final Duration ASK = Duration.ofSeconds(1);
    private static final Duration ASK_EVERY = Duration.ofSeconds(3);

    /** How long a field stays listed after a node has last met it. Nothing tells when its last value is removed. */
    private static final Duration LISTED_FOR = Duration.ofDays(1);

    private static final int FIELDS_MAX = 100;

    private final MusterNode node;
    private final BuildHistory history;

    /** The time at which each field was last met, in milliseconds since 1970. */
    private final Map<String, Long> met = new ConcurrentHashMap<>();

    private volatile Set<String> abandoned = Set.of();
    private long nextSurvey;

    /** Asks which fields a member can handle. The member takes over the fields of a client. */
    record Fields(SortedMap<String, Long> fields, boolean fromClient) {}

    /** The fields of a question that a member can handle, and those that it has found to be abandoned. */
    record Answer(List<String> handled, SortedMap<String, Long> abandoned) {}

    AbandonedFields(MusterNode node, BuildHistory history) {
        this.node = node;
        this.history = history;
        this.nextSurvey = node.host().nanoTime();
    }

    void serve() {
        SURVEY.serve(node.requests(), question -> {
            if (question.fromClient()) {
                question.fields().forEach(this::add);
            }
            SortedMap<String, Long> own = new TreeMap<>(met);
            own.keySet().retainAll(listed());
            List<String> handled =
                    question.fields().keySet().stream().filter(history::handles).toList();
            return new Answer(handled, own);
        });
    }

    /** Records that a stored value has a field of a newer build, such as {@code Cart.channel}. */
    void add(String field) {
        add(field, node.host().clock().millis());
    }

    private void add(String field, long time) {
        if (met.size() < FIELDS_MAX || met.containsKey(field)) {
            met.merge(field, time, Math::max);
        }
    }

    /** Asks the members about the fields, if there are any and that is due. Only one thread may call this. */
    void step() {
        List<String> awaited = node.config().client() ? List.of() : history.awaitedLosses();
        awaited.forEach(this::add);
        if (!met.isEmpty() && !Waits.left(node.host(), nextSurvey).isPositive()) {
            nextSurvey = Waits.deadline(node.host(), ASK_EVERY);
            if (survey().isEmpty()) {
                awaited.stream().filter(abandoned::contains).forEach(history::acceptLoss);
            }
        }
    }

    /** Updates the abandoned fields, and returns the members that have not answered. */
    private List<String> survey() {
        long oldest = node.host().clock().millis() - LISTED_FOR.toMillis();
        met.entrySet().removeIf(field -> field.getValue() < oldest || history.handles(field.getKey()));
        SortedMap<String, Long> asked = new TreeMap<>(met);
        boolean client = node.config().client();
        var sent = SURVEY.askAll(node.requests(), Members.othersWithServices(node), new Fields(asked, client), ASK);
        Replies<Answer> replies = Waits.replies(node.host(), sent, ASK);
        Set<String> handled = new TreeSet<>();
        for (Answer answer : replies.answers().values()) {
            if (client) {
                met.keySet().removeAll(asked.keySet());
            } else {
                handled.addAll(answer.handled());
                answer.abandoned().forEach(this::add);
            }
        }
        met.keySet().removeAll(handled);
        Set<String> left = new TreeSet<>(asked.keySet());
        left.removeAll(handled);
        if (!replies.unanswered().isEmpty()) {
            // A member that does not answer may have a field, but does not end a listing.
            left.retainAll(abandoned);
        }
        abandoned = left;
        return replies.unanswered();
    }

    /** Returns the fields that no member has, as far as this node knows. */
    List<String> listed() {
        return abandoned.stream().filter(field -> !history.handles(field)).toList();
    }

    /** Returns the fields that any member lists. It throws unless all members confirm that they lack them. */
    List<String> confirmed() {
        // The first round collects the fields of the other members.
        var _ = survey();
        List<String> silent = survey();
        if (!silent.isEmpty() && !met.isEmpty()) {
            throw new ServiceException(
                    NodeCodes.RELEASE_COMMAND_REFUSED,
                    ServiceException.Reason.CONFLICT,
                    "the members " + silent + " do not answer, and may run the build that has "
                            + new TreeSet<>(met.keySet()) + ". Start or remove them, and repeat the command");
        }
        return listed();
    }
}
