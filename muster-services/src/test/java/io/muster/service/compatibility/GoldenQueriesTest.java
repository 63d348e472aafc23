package io.muster.service.compatibility;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.muster.codec.TypeCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the queries of all services with the bytes that the previous release sends. Its clients send them for every
 * read. The file omits the queries that this release answers, but never sends.
 */
class GoldenQueriesTest {
    private static final Path FILES = Path.of("src/test/resources/queries");

    @ParameterizedTest
    @ValueSource(strings = "34d9aed3")
    void recordedQueriesAreServedAndKeepTheirValuesAndEncoding(String release) throws IOException {
        Map<String, TypeCodec<Object>> codecs = QueryRecorder.codecs();
        List<String> lines = Files.readAllLines(FILES.resolve(release + ".txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        assertFalse(lines.isEmpty());
        assertAll(lines.stream().map(line -> () -> {
            String[] cells = line.split("\t", -1);
            TypeCodec<Object> codec = codecs.get(cells[0]);
            assertNotNull(codec, "no service has the type " + cells[0]);
            Object value = codec.decode(HexFormat.of().parseHex(cells[2]));
            assertEquals(line, QueryRecorder.line(cells[0], codec, value));
        }));
    }
}
