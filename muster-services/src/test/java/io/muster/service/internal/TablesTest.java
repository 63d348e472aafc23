package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.TypeCodec;
import io.muster.service.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TablesTest {
    private static byte[] snapshot(Tables tables) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        tables.freeze().write(out);
        return out.toByteArray();
    }

    @Test
    void aSnapshotAlsoReplacesThePartsThatItLeavesOut() throws IOException {
        Tables tables = new Tables();
        Counter counter = tables.counter("counter");
        Table<String, Long> table = tables.table("table", String.class, Long.class);
        byte[] empty = snapshot(tables);
        counter.set(7);
        table.put("a", 1L);

        tables.load(new ByteArrayInputStream(empty));
        assertEquals(0, counter.value());
        assertEquals(Map.of(), table.rows());
    }

    @Test
    void tokensAfterARestoreExceedThoseIssuedSinceTheBackup() throws IOException {
        Tables tables = new Tables();
        long first = tables.tokens().next(LogEntry.at(0));
        byte[] backup = snapshot(tables);
        long lost = tables.tokens().next(LogEntry.at(0));
        assertTrue(lost > first);

        tables.load(new ByteArrayInputStream(backup));
        assertTrue(tables.tokens().next(LogEntry.at(1)) > lost);
    }

    @Test
    void theDigestIsThatOfThePresentRowsWheneverItIsAskedFor() {
        TypeCodec<Long> codec = ServiceCodecs.of(Long.class);
        Table<Long, Long> table = new Tables().table("table", Long.class, Long.class);
        Random random = new Random(1);
        for (int change = 0; change < 20_000; change++) {
            long key = random.nextInt(random.nextBoolean() ? 5 : 500);
            if (random.nextInt(3) == 0) {
                table.remove(key);
            } else {
                table.put(key, random.nextLong());
            }
            if (random.nextInt(200) == 0) {
                assertEquals(
                        table.rows().entrySet().stream()
                                .mapToLong(row -> Tables.mix(codec.digest(row.getKey()), codec.digest(row.getValue())))
                                .sum(),
                        table.digest());
            }
        }
        table.clear();
        assertEquals(0, table.digest());
    }
}
