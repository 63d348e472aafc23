package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.ApplyContext;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BoundedDigestTest {
    private long now;
    private Duration cost = Duration.ZERO;
    private final BoundedDigest digest = new BoundedDigest(() -> now);
    private final GroupStateMachine group = new GroupStateMachine("default", new CommandHandler() {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return command;
        }

        @Override
        public long digest() {
            now += cost.toNanos();
            return 1;
        }
    });

    private long afterAnEntry() {
        group.apply(List.of(new Entry(group.applied() + 1, 1, EntryKind.NOOP, Payload.EMPTY)), () -> {});
        GroupStateMachine.Digest found = digest.of(group);
        assertEquals(group.applied(), found.index());
        return found.value();
    }

    @Test
    void aSlowDigestOfTheApplicationIsPaused() {
        assertEquals(afterAnEntry(), group.digest().value());
        cost = Duration.ofSeconds(1);
        assertNotEquals(0, afterAnEntry());
        assertNotEquals(0, afterAnEntry());
        long pausedAt = now;
        assertEquals(0, afterAnEntry());
        assertEquals(pausedAt, now);
        now += Duration.ofSeconds(1000).toNanos();
        assertNotEquals(0, afterAnEntry());
    }
}
