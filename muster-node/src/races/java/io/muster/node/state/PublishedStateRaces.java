package io.muster.node.state;

import io.muster.ApplyContext;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.util.List;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IZ_Result;

/** What the applier publishes and others read. */
public final class PublishedStateRaces {
    private PublishedStateRaces() {}

    private static final Entry FIRST = new Entry(1, 1, EntryKind.NOOP, Payload.EMPTY);
    private static final Entry SECOND = new Entry(2, 1, EntryKind.NOOP, Payload.EMPTY);
    private static final long[] DIGESTS = digests();

    private static GroupStateMachine fresh() {
        return new GroupStateMachine("default", new CommandHandler() {
            @Override
            public byte[] apply(byte[] command, ApplyContext context) {
                return command;
            }
        });
    }

    private static long[] digests() {
        GroupStateMachine state = fresh();
        long before = state.digest().value();
        state.apply(List.of(FIRST), () -> {});
        long between = state.digest().value();
        state.apply(List.of(SECOND), () -> {});
        return new long[] {before, between, state.digest().value()};
    }

    /** An index, and whether the fingerprint beside it is that of this index. */
    @JCStressTest
    @Outcome(id = "[012], true", expect = Expect.ACCEPTABLE, desc = "they belong together")
    @Outcome(expect = Expect.FORBIDDEN, desc = "an index with the fingerprint of another one")
    @State
    public static class Fingerprint {
        private final GroupStateMachine state = fresh();

        /** Applies two entries. */
        @Actor
        public void applier() {
            state.apply(List.of(FIRST), () -> {});
            state.apply(List.of(SECOND), () -> {});
        }

        /** Asks as a status page does. */
        @Actor
        public void reader(IZ_Result result) {
            var seen = state.digest();
            result.r1 = (int) seen.index();
            result.r2 = DIGESTS[result.r1] == seen.value();
        }
    }
}
