package io.muster.cdi.extension.routing;

import io.muster.MusterNode;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.codes.NodeCodes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Tells whether a key allows further writes in inner blocks, and reports those without a key. Thread-safe. */
final class SecondWrites {
    private final Supplier<MusterNode> node;

    /** Holds at most the names of the application's writes. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    SecondWrites(Supplier<MusterNode> node) {
        this.node = node;
    }

    /** Returns whether a second write under one key is refused wherever it is. */
    boolean areRefused() {
        return node.get().config().get(CdiKeys.SECOND_WRITE).equals("error");
    }

    /** Warns, once for each method, that a write runs without a key. */
    void report(String write) {
        if (reported.add(write)) {
            System.getLogger("io.muster.cdi")
                    .log(
                            System.Logger.Level.WARNING,
                            NodeCodes.WRITE_WITHOUT_KEY + " " + write + " runs without the key or command id of its"
                                    + " enclosing block, which belongs to another write or to other arguments. A"
                                    + " repeated request applies it again. Give it a key of its own, or call it"
                                    + " outside that block");
        }
    }
}
