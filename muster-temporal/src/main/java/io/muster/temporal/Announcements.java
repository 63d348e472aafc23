package io.muster.temporal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The published values and the answers of one execution. They reach callers with the next update of its memo. */
final class Announcements {
    /** Each update repeats all answers in the history, so only a few are kept. */
    private static final int ANSWERS_MAX = 100;

    private static final long BYTES_MAX = 2L * Payloads.BYTES_MAX;

    private final SortedMap<String, Bytes> published;
    private final List<Stored.Answered> answers;
    private final Set<String> answered = new HashSet<>();
    private boolean changed;

    Announcements(Stored.@Nullable Told inherited) {
        Stored.Told told = Objects.requireNonNullElse(inherited, Stored.Told.NONE);
        published = new TreeMap<>(told.published());
        answers = new ArrayList<>(told.answers());
    }

    void publish(String name, Bytes value) {
        changed |= !value.equals(published.put(name, value));
        // Only the values of earlier runs can exceed the limit.
        while (published.values().stream().mapToLong(Bytes::size).sum() > BYTES_MAX) {
            published.remove(published.firstKey().equals(name) ? published.lastKey() : published.firstKey());
        }
    }

    void answer(String request, WorkflowEngine.Answer answer) {
        if (answered.add(request)) {
            answers.add(new Stored.Answered(request, answer));
            changed = true;
            while (answers.size() > ANSWERS_MAX
                    || answers.stream()
                                    .mapToLong(each -> each.answer().value().size())
                                    .sum()
                            > BYTES_MAX) {
                answers.removeFirst();
            }
        }
    }

    /** Returns all that was told, or null if there is nothing. */
    Stored.@Nullable Told all() {
        return published.isEmpty() && answers.isEmpty()
                ? null
                : new Stored.Told(new TreeMap<>(published), List.copyOf(answers));
    }

    /** Adds a field to the update of a memo, if anything has changed since the previous one. */
    void addChangesTo(Map<String, Object> memo) {
        Stored.Told told = changed ? all() : null;
        if (told != null) {
            memo.put(Stored.TOLD, Stored.encode(told));
        }
        changed = false;
    }
}
