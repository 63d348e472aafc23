package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.lang.reflect.Type;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PortableDigestTest {
    record Old(String id, List<Integer> lines) {}

    record Next(@Nullable String region, List<Integer> lines, String id) {}

    private static long digest(Object value) {
        TypeCodec<Object> codec = new Codecs().of((Type) value.getClass(), "result");
        byte[] body = codec.encode(value);
        byte[] result = new byte[1 + body.length];
        System.arraycopy(body, 0, result, 1, body.length);
        return PortableDigest.ofResult(result);
    }

    @Test
    void bytesAreHashedAsEarlierVersionsHashThem() {
        byte[] bytes = new byte[100];
        new SplittableRandom(1).nextBytes(bytes);
        long expected = 0;
        for (int to = 3; to < bytes.length; to++) {
            assertEquals(expected, PortableDigest.polynomial(bytes, 3, to));
            expected = (expected + bytes[to] + 256) * 0x100000001b3L;
        }
    }

    @Test
    void onlyValuesCount() {
        long old = digest(new Old("a", List.of(1, 2)));

        assertEquals(old, digest(new Next(null, List.of(1, 2), "a")));
        assertNotEquals(old, digest(new Next("eu", List.of(1, 2), "a")));
        assertNotEquals(old, digest(new Next(null, List.of(2, 1), "a")));
        assertNotEquals(old, digest(new Next(null, List.of(1, 2), "b")));
    }
}
