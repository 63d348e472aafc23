package io.muster.testing.checker;

import java.util.function.LongSupplier;

/** Checks L4: a new write and a new linearizable read are answered. */
public final class CallsAnswered implements Goal {
    private final LongSupplier writes;
    private final LongSupplier reads;
    private final long writesBefore;
    private final long readsBefore;

    /**
     * Creates a condition that holds once a further write and a further read have succeeded.
     *
     * @param writes supplies the number of acknowledged writes
     * @param reads supplies the number of answered reads, or any increasing number if there are no readers
     */
    public CallsAnswered(LongSupplier writes, LongSupplier reads) {
        this.writes = writes;
        this.reads = reads;
        this.writesBefore = writes.getAsLong();
        this.readsBefore = reads.getAsLong();
    }

    @Override
    public String id() {
        return "L4";
    }

    @Override
    public String what() {
        return "a fresh write and a fresh read; since the faults ended "
                + (writes.getAsLong() - writesBefore) + " writes and " + (reads.getAsLong() - readsBefore)
                + " reads were answered";
    }

    @Override
    public boolean reached() {
        return writes.getAsLong() > writesBefore && reads.getAsLong() > readsBefore;
    }
}
