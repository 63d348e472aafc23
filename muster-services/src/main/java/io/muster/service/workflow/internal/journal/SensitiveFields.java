package io.muster.service.workflow.internal.journal;

import io.muster.Consistency;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells each shard the sensitive fields that this node knows, before it sends a value there. Thread-safe. */
public final class SensitiveFields {
    private final PartClient<JournalState, JournalCommand, JournalReply> client;
    private final Set<String> known;
    private final Map<ShardId, Integer> reported = new ConcurrentHashMap<>();

    SensitiveFields(PartClient<JournalState, JournalCommand, JournalReply> client, Set<String> known) {
        this.client = client;
        this.known = known;
    }

    /** Returns a command for each field that is not yet {@code recorded}. One field fits any command size limit. */
    public static List<JournalCommand.Mask> missing(List<String> fields, List<String> recorded) {
        Set<String> present = new HashSet<>(recorded);
        return fields.stream()
                .filter(field -> !present.contains(field))
                .sorted()
                .map(field -> new JournalCommand.Mask(List.of(field)))
                .toList();
    }

    void reportTo(ShardId shard) {
        if (known.size() > reported.getOrDefault(shard, 0)) {
            List<String> fields = List.copyOf(known);
            JournalQueries.Fields recorded = client.read(shard, Consistency.LOCAL, JournalQueries.SENSITIVE, true);
            missing(fields, Objects.requireNonNull(recorded).fields())
                    .forEach(mask -> client.call(shard, mask, client.options()));
            reported.merge(shard, fields.size(), Math::max);
        }
    }
}
