package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BatchHookTest {
    @Test
    void batchOfAppliedEntriesEndsAtATermChangeOrAtTheMaximumEntryCount() {
        List<String> batches = new ArrayList<>();
        GroupStateMachine state = new GroupStateMachine("g", new CommandHandler() {
            @Override
            public byte[] apply(byte[] command, ApplyContext context) {
                return command;
            }

            @Override
            public void batchApplied(long first, long last, long term) {
                batches.add(first + "-" + last + " in " + term);
            }
        });
        List<Entry> entries = LongStream.rangeClosed(1, 1_030)
                .mapToObj(index -> new Entry(index, index < 3 ? 1 : 4, EntryKind.NOOP, Payload.EMPTY))
                .toList();
        state.apply(entries, () -> {});
        assertEquals(List.of("1-2 in 1", "3-1026 in 4", "1027-1030 in 4"), batches);
    }
}
