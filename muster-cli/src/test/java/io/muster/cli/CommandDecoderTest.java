package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.json.Json;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandDecoderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            93a161c08101c3 | ["a",null,{"1":true}]
            0102           | {"base64":"AQI="}
            dd7fffffff     | {"base64":"3X////8="}
            c67fffffff     | {"base64":"xn////8="}
            c1             | {"base64":"wQ=="}
            """)
    void showsMessagePackAsJsonAndOtherBytesInBase64(String hex, String json) {
        assertEquals(json, Json.write(CommandDecoder.decode(HexFormat.of().parseHex(hex))));
    }
}
