package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.WorkflowState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs below {@code workflows}, and with them the client's calls. */
@Tag("slow")
class WorkflowVerbsTest {
    private static final String CART =
            "{\"item\":\"pot\",\"price\":120.123456789012345678901,\"card\":\"" + Shop.CARD + "\"}";

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static Shop shop;

    @BeforeAll
    static void start() {
        cluster = new TestCluster(directory, "n1").startAll();
        shop = new Shop(cluster.on("n1").services);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Runs a verb whose arguments have no spaces, and checks its exit code and a part of its output. */
    private static String expect(int code, String text, String line) {
        TestCluster.Result result = cluster.muster(code, ("workflows " + line).split(" ", -1));
        assertTrue((result.out() + result.err()).contains(text), result::toString);
        return result.out();
    }

    @Test
    void failedOrdersAreFoundReadAndRetried() {
        shop.partnerWorks = false;
        List.of("f1", "f2", "f3").forEach(key -> shop.order(key, key.equals("f1") ? 42 : 7, "tea"));
        List.of("f1", "f2", "f3").forEach(key -> shop.await(key, WorkflowState.FAILED));
        shop.partnerWorks = true;

        assertFalse(expect(0, "f1", "search --attribute customer=42 --since 1h").contains("f2"));
        assertFalse(expect(0, "KEY", "search --before 2020-01-01").contains("f1"));
        expect(0, "\"state\":\"FAILED\",\"count\":3", "counts --json");
        expect(0, "root cause: java.net.ConnectException", "show checkout f1");
        expect(0, "Shop.java", "show checkout f1 --stack-traces");
        assertFalse(expect(0, "\"input\":{\"item\":\"tea\",\"price\":24.90,", "show checkout f1 --json")
                .contains(Shop.CARD));
        assertFalse(expect(0, "Payments.charge", "show checkout f1 --token " + TestNode.MONITOR)
                .contains("24.90"));
        expect(MusterCli.DENIED, "muster-admin", "export checkout f1 --token " + TestNode.MONITOR);
        assertEquals(
                Optional.empty(), cluster.on("n1").services.workflows().verify(expect(0, "", "export checkout f1")));

        expect(0, "2 matched, none changed", "retry --attribute customer=7 --dry-run");
        expect(0, "of checkout/f2, with the same key", "retry --attribute customer=7 --dry-run");
        expect(0, "Payments.charge, step 1 of checkout/f1, with the same key", "retry checkout f1 --dry-run");
        expect(
                0,
                "Payments.charge, step 1 of checkout/f1, with a new key",
                "retry checkout f1 --from 1 --anew --dry-run");
        expect(MusterCli.USAGE, "--from", "retry checkout f1 --anew");
        expect(0, "2 changed", "retry --attribute customer=7");
        expect(0, "continues", "retry checkout f1 --from 0 --anew");
        List.of("f1", "f2", "f3").forEach(key -> shop.await(key, WorkflowState.COMPLETED));
        expect(0, "(compensation) (replaced)", "show checkout f1");
        expect(0, "restarted", "restart checkout f2");
        shop.await("f2", WorkflowState.COMPLETED);
        expect(0, "deleted", "delete checkout f3");
        expect(MusterCli.FAILED, "MUSTER-0880", "show checkout f3");
        assertEquals(
                List.of("f1", "f2", "f2", "f3"),
                shop.charges.stream()
                        .filter(key -> key.startsWith("f"))
                        .sorted()
                        .toList());
    }

    @Test
    void anExecutionIsStartedAskedAndSignalledWithJson() {
        expect(0, "approve: Approval", "types");
        expect(0, "is started", "start checkout s1 " + CART + " --attribute region=eu --deadline 1h");
        expect(0, "\"created\":false", "start checkout s1 " + CART + " --json");
        expect(0, "120.123456789012345678901", "show checkout s1");
        expect(MusterCli.FAILED, "exceeds your limit", "request checkout s1 approve {\"by\":\"ann\",\"limit\":5}");
        expect(0, "{\"stage\":\"paid\"}", "published checkout s1 --json");
        expect(0, "\"approved by bo\"", "request checkout s1 approve {\"by\":\"bo\",\"limit\":500}");
        expect(
                0,
                "is started",
                "start checkout s2 " + CART + " --signal approve --value {\"by\":\"bo\",\"limit\":500}");
        shop.await("s2", WorkflowState.COMPLETED);
        expect(0, "is started", "start checkout s3 " + CART + " --delay 1h --attribute late=yes");
        expect(0, "stored", "signal checkout s3 approve {\"by\":\"bo\",\"limit\":1}");
        expect(
                MusterCli.UNKNOWN,
                "MUSTER-0965",
                "request checkout s3 approve {\"by\":\"bo\",\"limit\":1} --timeout 200ms");
        expect(0, "1 changed", "terminate --attribute late=yes");
    }

    @Test
    void aCommandThatCouldReachMoreThanWasMeantIsRefused() {
        expect(MusterCli.USAGE, "MUSTER-0966", "terminate");
        expect(MusterCli.USAGE, "TYPE and KEY", "cancel checkout");
        expect(MusterCli.USAGE, "TYPE and KEY", "cancel checkout s1 --dry-run");
        expect(MusterCli.USAGE, "after the verb", "--type checkout cancel --all");
        expect(MusterCli.USAGE, "is empty", "cancel --state waiting --type=");
        expect(MusterCli.USAGE, "one execution", "retry --all --from 1");
        expect(MusterCli.USAGE, "needs quotes", "signal order x approval yes");
    }
}
