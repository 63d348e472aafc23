package io.muster.bench.compare;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The place of one node in its cluster of three on loopback.
 *
 * @param number the node's number, from 0
 * @param ports the port of each node
 * @param directory an empty directory for the node's data
 */
record NodeSetup(int number, List<Integer> ports, Path directory) {
    static final String HOST = "127.0.0.1";
    static final int NODES = 3;

    static String id(int number) {
        return "n" + number;
    }

    int port() {
        return ports.get(number);
    }

    /** Joins a text for each node with commas. */
    String forAll(IntFunction<String> text) {
        return IntStream.range(0, NODES).mapToObj(text).collect(Collectors.joining(","));
    }

    String musterPeers() {
        return forAll(i -> id(i) + "=" + HOST + ":" + ports.get(i));
    }
}
