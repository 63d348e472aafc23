package io.muster.generated.recovery;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.generated.recovery.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ServiceException;
import java.util.Map;
import java.util.function.Consumer;

/**
 * An operator who runs {@code release force}. An answer may change only if the dry run has listed its write as a loss,
 * or as unchecked after a power loss.
 */
record Force(Nodes nodes, Consumer<String> coverage) {
    /** The names of the facts that go with a listed field, or that a listed switch has created. */
    private static final Map<String, String> FACTS = Map.of(
            "Payment.channel", "via",
            "Guest.token", "token",
            "Member.active", "active",
            "the switch.*", "refund|token|active");

    /** Returns why the deployment is still stopped, or null. */
    String run(String node, boolean acceptsLoss) {
        Administration administration = nodes.sim.node(node).administration();
        Map<String, Long> listed = administration.forceRelease(DEFAULT_GROUP, true, TIMEOUT);
        nodes.note("force on " + node + " lists " + listed);
        boolean loses = count(listed, "(dropped|changed): .*") > 0;
        if (loses) {
            String refusal = assertThrows(
                            ServiceException.class, () -> administration.forceRelease(DEFAULT_GROUP, false, TIMEOUT))
                    .getMessage();
            assertTrue(refusal.contains("accept-loss"), refusal);
            if (!acceptsLoss && count(listed, "(dropped|changed): (?!elements of Desk.notes$).*") > 0) {
                coverage.accept("force refused");
                return refusal;
            }
            administration.acceptLoss(DEFAULT_GROUP, TIMEOUT);
        }
        administration.forceRelease(DEFAULT_GROUP, false, TIMEOUT);
        String stop = nodes.await();
        if (stop == null) {
            String facts = nodes.read(node);
            FACTS.forEach((loss, names) -> {
                if (count(listed, "dropped: " + loss) > 0) {
                    nodes.receipts.onDropped(names);
                }
            });
            String kinds = nodes.losesPower ? "(dropped|changed|unchecked)" : "(dropped|changed)";
            nodes.receipts.onForce(facts, method -> count(listed, kinds + ": Desk\\." + method + "\\(.*"));
            coverage.accept(loses ? "force with a loss" : "force without a loss");
        }
        return stop;
    }

    private static long count(Map<String, Long> listed, String pattern) {
        return listed.entrySet().stream()
                .filter(line -> line.getKey().matches(pattern))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
