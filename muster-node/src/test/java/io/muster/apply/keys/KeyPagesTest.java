package io.muster.apply.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.apply.entry.Applied;
import io.muster.apply.entry.Stored;
import io.muster.codec.msgpack.Packer;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KeyPagesTest {
    private final KeyPages pages = new KeyPages();

    private static KeyPages.Row row(String key, int index, int resultBytes) {
        return new KeyPages.Row(
                key, new byte[16], index, new Stored(Applied.Kind.RESULT, index, new byte[resultBytes]), false);
    }

    private static long indexOf(KeyPages.Row row) {
        return row == null ? -1 : row.stored().index();
    }

    private static String text(Iterable<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return HexFormat.of().formatHex(all.toByteArray());
    }

    @Test
    void behavesLikeAnOrderedMapAndKeepsEarlierPagesUnchanged() {
        Map<String, KeyPages.Row> model = new LinkedHashMap<>();
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 1; i <= 20_000; i++) {
            String key = "k\u00e9" + random.nextInt(3000);
            assertEquals(indexOf(model.get(key)), indexOf(pages.find(key)));
            assertEquals(indexOf(model.remove(key)), indexOf(pages.remove(key)));
            if (random.nextInt(10) < (i < 10_000 ? 8 : 1)) {
                model.put(key, row(key, i, i % 500 == 0 ? 5000 : i % 30));
                pages.add(model.get(key));
            }
        }
        Iterable<byte[]> frozen = pages.pages();
        Packer expected = new Packer();
        for (KeyPages.Row row : model.values()) {
            row.write(expected);
            assertEquals(indexOf(row), indexOf(pages.first()));
            assertEquals(row.key(), pages.removeFirst().key());
            assertNull(pages.find(row.key()));
        }

        assertEquals(text(List.of(expected.toByteArray())), text(frozen));
        assertEquals(List.of(0, 0L), List.of(pages.size(), pages.bytes()));
    }

    @Test
    void aKeyTakesLittleMoreThanItsContentAndExpiredPagesAreKnown() {
        for (int i = 1; i <= 10_000; i++) {
            pages.add(row("key-" + i, i, 10));
        }

        assertTrue(pages.bytes() / 10_000 < 70, () -> pages.bytes() + " bytes");
        assertEquals(0, pages.expiredBytes(0));
        assertEquals(0.5, (double) pages.expiredBytes(5000) / pages.bytes(), 0.02);
        assertEquals(pages.bytes(), pages.expiredBytes(10_000));
    }

    @Test
    void aLargeTableIsCompressedAndKeepsItsRows() {
        SplittableRandom random = new SplittableRandom(2);
        Packer expected = new Packer();
        List<KeyPages.Row> rows = new ArrayList<>();
        for (int i = 1; i <= 200_000; i++) {
            byte[] hash = new byte[16];
            random.nextBytes(hash);
            String key = new UUID(random.nextLong(), random.nextLong()).toString();
            rows.add(new KeyPages.Row(
                    key, hash, 1_800_000_000_000L + 20L * i, new Stored(Applied.Kind.RESULT, i, new byte[4]), false));
            pages.add(rows.getLast());
        }
        assertTrue(pages.bytes() / rows.size() < 85, () -> pages.bytes() / rows.size() + " bytes for a key");

        for (int i = 0; i < rows.size(); i++) {
            if (i < 3_000 || i % 97 == 0) {
                assertEquals(i + 1, indexOf(pages.remove(rows.get(i).key())));
            } else {
                rows.get(i).write(expected);
            }
        }

        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        pages.pages().forEach(stored::writeBytes);
        assertArrayEquals(expected.toByteArray(), stored.toByteArray());
        assertEquals(150_001, indexOf(pages.find(rows.get(150_000).key())));
    }
}
