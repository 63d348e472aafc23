package io.muster.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a class of an earlier version of Muster has added to a {@link ReleaseFingerprint}.
 *
 * <p>The values are those of javac 25. The hashes of a version that another compiler has built may not be recognized.
 *
 * @param length the size of its class file
 * @param tail the four bytes that, after zeros, give a file of that size the CRC-32C of the class file
 * @param named the classes of Muster in its signatures
 */
record FormerClass(int length, int tail, List<String> named) {
    private static final String PREFIX = "io.muster.";

    /** Returns the classes of each such version, by name. */
    static Collection<Map<String, FormerClass>> versions() {
        Map<String, Map<String, FormerClass>> versions = new TreeMap<>();
        try (InputStream in = FormerClass.class.getResourceAsStream("former-classes.txt")) {
            // A packaging tool may have removed the resource. No former fingerprint is recognized then.
            String table = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            table.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
                String[] words = line.split(" ", -1);
                FormerClass type = new FormerClass(
                        Integer.parseInt(words[2]),
                        Integer.parseUnsignedInt(words[3], 16),
                        Stream.of(words).skip(4).map(PREFIX::concat).toList());
                for (String version : words[1].split(",", -1)) {
                    versions.computeIfAbsent(version, _ -> new HashMap<>()).put(PREFIX + words[0], type);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return versions.values();
    }

    /** Returns bytes that change any running CRC-32C as the class file did. */
    byte[] equivalent() {
        return ByteBuffer.allocate(length).putInt(length - Integer.BYTES, tail).array();
    }
}
