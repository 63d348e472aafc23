package io.muster.testing.security;

import io.muster.testing.proxy.Links;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records the bytes that pass proxies. */
@SuppressWarnings("JdkObsolete") // a proxy thread appends while the test reads
final class Traffic {
    private final Map<Thread, StringBuffer> connections = new ConcurrentHashMap<>();

    Traffic(Links links) {
        links.all()
                .forEach(link -> link.tap(bytes -> connections
                        .computeIfAbsent(Thread.currentThread(), thread -> new StringBuffer())
                        .append(new String(bytes, StandardCharsets.ISO_8859_1))));
    }

    boolean contains(String text) {
        return connections.values().stream().anyMatch(bytes -> bytes.indexOf(text) >= 0);
    }

    long bytes() {
        return connections.values().stream().mapToLong(StringBuffer::length).sum();
    }
}
