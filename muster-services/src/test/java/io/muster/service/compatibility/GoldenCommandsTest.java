package io.muster.service.compatibility;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Compares the commands and replies of all services with the bytes that releases wrote. Commands are stored in the log,
 * and replies in the tables of sessions and idempotency keys.
 */
class GoldenCommandsTest {
    private static final Path FILES = Path.of("src/test/resources/commands");
    private static final Pattern VARIANT = Pattern.compile("\\b[A-Z]\\w*");

    private final Map<String, StoredType> types = StoredType.all();
    private final List<Recorded> recorded = new ArrayList<>();

    private record Recorded(String type, int level, String value, String bytes) {}

    @BeforeEach
    void read() throws IOException {
        try (Stream<Path> files = Files.list(FILES)) {
            for (Path file : files.toList()) {
                Files.readAllLines(file).stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split("\t", -1))
                        .forEach(cells ->
                                recorded.add(new Recorded(cells[0], Integer.parseInt(cells[1]), cells[2], cells[3])));
            }
        }
        assertFalse(recorded.isEmpty());
    }

    @Test
    void recordedBytesKeepTheirValueEncodingAndLevel() {
        assertAll(recorded.stream().map(line -> () -> {
            StoredType type = types.get(line.type());
            assertNotNull(type, "no service has the type " + line.type());
            Object value = type.codec().decode(HexFormat.of().parseHex(line.bytes()));
            String bytes = HexFormat.of().formatHex(type.codec().encode(value));
            assertEquals(
                    line, new Recorded(line.type(), type.level().applyAsInt(value), Samples.describe(value), bytes));
        }));
    }

    @Test
    void everyVariantOfAReleasedLevelIsRecorded() {
        Map<String, Integer> releasedLevels = new HashMap<>();
        Set<String> known = new HashSet<>();
        for (Recorded line : recorded) {
            releasedLevels.merge(group(line.type()), line.level(), Math::max);
            known.addAll(variants(line.type(), line.value()));
        }
        Set<String> missing = new TreeSet<>();
        types.forEach((name, type) -> {
            for (Object value : type.samples()) {
                int level = type.level().applyAsInt(value);
                if (level > 0 && level <= releasedLevels.getOrDefault(group(name), 0)) {
                    missing.addAll(variants(name, Samples.describe(value)));
                }
            }
        });
        missing.removeAll(known);
        assertEquals(Set.of(), missing, "released nodes cannot apply these variants: give them a new command level");
    }

    /** The parts of a shard share its levels. */
    private static String group(String type) {
        return type.substring(0, type.indexOf('.'));
    }

    private static List<String> variants(String type, String value) {
        return VARIANT.matcher(value)
                .results()
                .map(name -> type + " " + name.group())
                .toList();
    }
}
