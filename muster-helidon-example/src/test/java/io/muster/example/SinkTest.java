package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SinkTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:18099/effects", "http://localhost/e", "http://[::1]:1/"})
    void acceptsLoopback(String url) {
        assertEquals(URI.create(url), Sink.loopback(url));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://192.0.2.1/", "http://127.0.0.1.example.invalid/", "ftp://127.0.0.1/", "effects"})
    void refusesEverythingElse(String url) {
        assertThrows(IllegalArgumentException.class, () -> Sink.loopback(url));
    }
}
