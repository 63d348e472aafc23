package io.muster.status;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.OverloadedException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The kind of limit that has refused a write. It decides whether a node repeats the write, and whether work waits.
 *
 * <p>The exception carries its kind in a private field. A subclass would change the class name that callers record and
 * compare, and an accessor would make the kind a part of the API.
 */
public enum RefusalKind {
    /** A queue that has room again when other calls end. */
    LOAD,
    /** The leader's queue of forwarded writes. */
    FORWARDED,
    /** The queue of the writes that can finish within their timeout. */
    DEADLINE,
    /** The heap, which is full or is being measured. */
    HEAP,
    /** The idempotency keys or the backlog of a group, which have no room soon. */
    STORED,
    /** Any other refusal. */
    OTHER;

    private static final VarHandle FIELD = field();

    private static VarHandle field() {
        try {
            return MethodHandles.privateLookupIn(MusterException.class, MethodHandles.lookup())
                    .findVarHandle(MusterException.class, "kind", Object.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    /** Returns the kind of a refusal. */
    public static RefusalKind of(MusterException refusal) {
        return (Object) FIELD.get(refusal) instanceof RefusalKind kind ? kind : OTHER;
    }

    /** Gives this kind to an exception that the caller has just created, and returns it. */
    public <E extends MusterException> E mark(E refusal) {
        FIELD.set(refusal, (Object) this);
        return refusal;
    }

    /** Returns a new refusal of this kind. */
    public OverloadedException overload(String limit, Duration retryAfter, @Nullable CommandId id) {
        return mark(new OverloadedException(limit, retryAfter, id));
    }

    /** Returns whether the limit relaxes when other calls end, or when the heap has free space. */
    public boolean isLoadOrHeap() {
        return this != STORED && this != OTHER;
    }
}
