package io.muster.service.outbox.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RowIdTest {
    @Test
    void batchesSortByTheirMicrosecondsAndKeepTheReleasedForm() {
        List<String> batches =
                LongStream.range(1980, 2020).mapToObj(RowId::newBatch).toList();
        assertEquals(batches, batches.stream().sorted().toList());
        assertTrue(batches.getLast().matches("000000000002[0-9a-f]{20}"), batches::getLast);
    }
}
