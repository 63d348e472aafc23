package io.muster.cdi.extension.routing;

import io.muster.MusterNode;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.options.KeyClaim;
import io.muster.codes.NodeCodes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Refuses or reports a second write under one key, if one of the two is in an inner block. Thread-safe. */
final class SecondWrites {
    private final Supplier<MusterNode> node;

    /** Holds at most the names of the application's writes. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    SecondWrites(Supplier<MusterNode> node) {
        this.node = node;
    }

    /** Reserves the share of a write. */
    KeyClaim.Share take(KeyClaim claim, String write, boolean inner) {
        boolean refuses = claim.next(inner) != KeyClaim.Share.WHOLE
                && node.get().config().get(CdiKeys.SECOND_WRITE).equals("error");
        KeyClaim.Share share = claim.take(write, inner, refuses);
        if (share == KeyClaim.Share.NONE && reported.add(write)) {
            System.getLogger("io.muster.cdi")
                    .log(
                            System.Logger.Level.WARNING,
                            NodeCodes.WRITE_WITHOUT_KEY + " " + write + " runs without the key of its enclosing block,"
                                    + " which another write has taken. A repeated request applies it again. Give it a"
                                    + " key of its own, or call it outside that block");
        }
        return share;
    }
}
