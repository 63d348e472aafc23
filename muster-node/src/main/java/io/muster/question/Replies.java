package io.muster.question;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The outcomes of a {@link Question} to several members, by their ids, in the order in which they were asked.
 *
 * @param <A> the type of the answer
 */
public record Replies<A>(SequencedMap<String, Reply<A>> byMember) {
    /** Returns the answers of the members that have answered. */
    public SequencedMap<String, A> answers() {
        SequencedMap<String, A> answers = new LinkedHashMap<>();
        byMember.forEach((member, reply) -> reply.answer().ifPresent(answer -> answers.put(member, answer)));
        return answers;
    }

    /** Returns the sorted ids of the members that are silent or do not serve the topic. */
    public List<String> unanswered() {
        return byMember.keySet().stream()
                .filter(member -> !(byMember.get(member) instanceof Reply.Answered<A>))
                .sorted()
                .toList();
    }
}
