package io.muster.codec.state;

import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.Graphs;
import java.util.stream.IntStream;

/** Finds the header of a graph in encoded data. */
final class GraphBytes {
    private GraphBytes() {}

    static boolean areIn(byte[] bytes) {
        return IntStream.range(0, bytes.length)
                .anyMatch(at -> Graphs.begins(new Unpacker(bytes, at, bytes.length - at)));
    }
}
