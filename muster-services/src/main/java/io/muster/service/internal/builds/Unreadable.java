package io.muster.service.internal.builds;

import io.muster.ServiceException;

/** Thrown instead of returning a value without a part that a newer build has written. */
public final class Unreadable extends ServiceException {

    private static final long serialVersionUID = 1L;

    private final transient Definition need;
    private final String part;

    Unreadable(Definition need, String part) {
        super(
                "MUSTER-0971",
                Reason.UNAVAILABLE,
                "a newer build has written a value that this node cannot read whole (" + part
                        + "): use a node of that build. To discard a field, name it in @Dropped");
        this.need = need;
        this.part = part;
    }

    /** Returns what a node must have to read the value. */
    public Definition need() {
        return need;
    }

    /** Returns the member that would be lost, or why the value cannot be decoded. */
    public String part() {
        return part;
    }

    /** Returns what the work waits for, as a phrase. */
    public String lacking() {
        return "a newer build that can read its data (" + part + ")";
    }
}
