package io.muster.duty;

import org.jspecify.annotations.Nullable;

/** Enforces that some state is confined to one thread. The check costs one comparison and is always enabled. */
public final class Owner {
    private final String name;
    private volatile @Nullable Thread thread;

    /**
     * Creates a guard that checks that only one thread uses some state. A thread becomes the owner by calling {@link
     * #claim}.
     *
     * @param name the name of the guarded state in error messages, such as {@code loop}
     */
    public Owner(String name) {
        this.name = name;
    }

    /**
     * Makes the calling thread the owner, which is the only thread allowed to access the state that this object guards.
     *
     * @throws IllegalStateException if another thread is already the owner
     */
    public void claim() {
        Thread owner = thread;
        if (owner != null && owner != Thread.currentThread()) {
            throw new IllegalStateException(name + " already belongs to thread " + owner.getName());
        }
        thread = Thread.currentThread();
    }

    /**
     * Checks that the current thread may access the thread-confined state. Any thread may do so while no owner is set.
     *
     * @throws IllegalStateException if another thread owns the state
     */
    public void check() {
        Thread owner = thread;
        if (owner != Thread.currentThread() && owner != null) {
            throw new IllegalStateException(name + " is confined to thread " + owner.getName() + ", but "
                    + Thread.currentThread().getName() + " accessed it");
        }
    }
}
