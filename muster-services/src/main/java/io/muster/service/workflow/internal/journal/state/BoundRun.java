package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Levels;
import io.muster.service.sharding.internal.PartContext;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The work that a command from the handle of a start is meant for. It travels in the call context, which is no part of
 * a command's identity, so a repetition under an idempotency key may come from a handle of either kind.
 *
 * @param key the key of the execution
 * @param firstRunId the {@link Origin#firstRunId} of the work
 */
public record BoundRun(RunKey key, String firstRunId) {
    private static final String TYPE = "type";
    private static final String KEY = "key";
    private static final String FIRST = "first";

    /** Returns the context for a command. */
    public CallContexts.Values context() {
        return new CallContexts.Values(new TreeMap<>(Map.of(TYPE, key.type(), KEY, key.key(), FIRST, firstRunId)));
    }

    /** Returns whether the current command is meant for work whose key an unrelated start has taken. */
    static boolean isReplaced(JournalTables tables, PartContext<?> context) {
        CallContexts.Values sent = context.level() < Levels.FIRST_RUNS ? null : context.callerContext();
        if (sent == null) {
            return false;
        }
        Map<String, String> values = sent.byName();
        UUID present = tables.firstRunId(new RunKey(values.getOrDefault(TYPE, ""), values.getOrDefault(KEY, "")));
        return present != null && !present.toString().equals(values.get(FIRST));
    }
}
