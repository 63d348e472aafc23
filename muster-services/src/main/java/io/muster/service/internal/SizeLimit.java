package io.muster.service.internal;

import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.heap.HeapBudget;
import io.muster.internal.NodeInternals;
import io.muster.spi.ConfigKey;
import io.muster.status.RefusalKind;
import java.util.function.LongSupplier;

/** The limit of one group's size: the configured value, or less if the heap has no room for that. Thread-safe. */
public final class SizeLimit {
    private final HeapBudget.Account account;
    private final String group;
    private final String key;
    private final long ceiling;
    private final boolean byDefault;

    /**
     * Creates a limit, and adds the group to the heap budget.
     *
     * @param kind the name under which the status lists the group's data
     * @param bytes returns the group's size at once, on any thread
     */
    public SizeLimit(MusterNode node, String group, String kind, ConfigKey<Long> key, LongSupplier bytes) {
        this.group = group;
        this.key = key.name();
        this.ceiling = node.config().get(key);
        this.byDefault = !node.config().beans().containsKey(key.name());
        this.account = NodeInternals.of(node).heap().open(kind, bytes);
    }

    /** Records how much of the size can be evicted. */
    public void setEvictable(long bytes) {
        account.setEvictable(bytes);
    }

    /** Returns whether the property is not set, so that reserves may exceed it. */
    public boolean isDefault() {
        return byDefault;
    }

    /** Returns the value of the property, which does not depend on any heap. */
    public long ceiling() {
        return ceiling;
    }

    /** Returns the limit for the data that cannot be evicted. It changes as the other holders grow and shrink. */
    public long maxBytes() {
        return Math.min(ceiling, Math.max(HeapBudget.GROUP_BYTES_MIN, account.allowed(group)));
    }

    /** Returns the kind of a refusal at a limit, which the heap may have lowered. */
    public RefusalKind kindAt(long maxBytes) {
        return maxBytes < ceiling ? RefusalKind.HEAP : RefusalKind.OTHER;
    }

    /** Returns the refusal of a write at a limit. */
    public OverloadedException refusal(long maxBytes) {
        return kindAt(maxBytes).overload(describe(maxBytes), Driver.IDLE, null);
    }

    /** Names a limit in a refusal. */
    public String describe(long maxBytes) {
        return key + " (" + maxBytes + " bytes" + advice(maxBytes) + ")";
    }

    /** Returns the remedy if the heap has lowered a limit, and otherwise the empty string. */
    public String advice(long maxBytes) {
        return maxBytes < ceiling
                ? "; " + HeapBudget.FULL_PHRASE + " leaves no more: remove data, or raise the heap"
                : "";
    }
}
