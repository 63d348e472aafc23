package io.muster.codec.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeptCostTest {
    private static final byte[] NIL = {(byte) 0xc0};
    private static final RemovedMembers ITEM = new RemovedMembers(Item.class);

    record Item(int count) {}

    private static FieldKeeping omitting(String... members) {
        return new FieldKeeping(
                true,
                Stream.of(members)
                        .map(member -> FieldKeeping.key(ITEM, member, NIL))
                        .toList());
    }

    @Test
    void aTrialCountsEachObjectOnceAndKeepsNothing() throws IOException {
        KeptCost cost = new KeptCost();
        FieldKeeping.NONE.load(cost, () -> {
            for (int item = 0; item < 1000; item++) {
                assertFalse(FieldKeeping.begins(ITEM, "note", NIL, true));
                // Ten of the items have a label of eight bytes.
                assertFalse(FieldKeeping.begins(ITEM, "label", item < 10 ? new byte[8] : NIL, item >= 10));
            }
            return cost;
        });
        long labels = 10 * (56 + 8);
        assertEquals(
                List.of(0L, 1000 * 72 + labels, 1000 * 72 + labels, 10 * 72 + labels),
                Stream.of(FieldKeeping.NONE, FieldKeeping.ALL, omitting("note"), omitting("note", "label"))
                        .map(cost::bytes)
                        .toList());
    }
}
