package io.muster.service.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.Formerly;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.StoredAsJson;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.management.internal.Probes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose map holds quotes, and that are restarted with other classes for them. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // the builds have classes of the same names
public class ValueTrialTest {
    /** The least price that the first build accepts. It stands for a rule that depends on the time. */
    private static volatile long leastPrice;

    enum Size {
        SMALL,
        LARGE
    }

    interface First {
        record Quote(long price, Size size) {
            public Quote {
                if (price < leastPrice) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }
    }

    interface Renamed {
        record Quote(long cents, Size size) {}
    }

    interface Annotated {
        record Quote(@Formerly("price") long cents, Size size) {}
    }

    interface Replaced {
        @Dropped("price")
        record Quote(long cents, Size size) {}
    }

    interface Smaller {
        enum Size {
            SMALL
        }

        record Quote(long price, Size size) {}
    }

    interface Stricter {
        record Quote(long price, Size size) {
            public Quote {
                if (price < 100) {
                    throw new IllegalArgumentException("too cheap");
                }
            }
        }
    }

    public interface InJson {
        @StoredAsJson
        record Quote(long price) {}
    }

    public interface RenamedInJson {
        @StoredAsJson
        record Quote(long cents) {}
    }

    public interface ReplacedInJson {
        @StoredAsJson
        @Dropped("price")
        record Quote(long cents) {}
    }

    private final Map<String, Class<?>> builds = new HashMap<>();
    private ServiceCluster cluster;

    @TempDir
    Path directory;

    private void startCluster() {
        cluster = new ServiceCluster(
                1,
                Map.of(),
                services -> {
                    Class<?> type = builds.getOrDefault(services.node().id(), First.Quote.class);
                    var _ = services.collections().map("quotes", String.class, type);
                },
                Service.COLLECTIONS);
        pass(5);
        quotes("n1", First.Quote.class).put("a", new First.Quote(10, Size.LARGE));
    }

    @AfterEach
    void close() {
        leastPrice = 0;
        if (cluster != null) {
            cluster.close();
        }
    }

    private void pass(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    private <T> ReplicatedMap<String, T> quotes(String node, Class<T> type) {
        return cluster.on(node).collections().map("quotes", String.class, type);
    }

    private String unready(String node) {
        return Probes.unready(cluster.on(node)).orElse("");
    }

    /** Restarts n3 with a class, and returns why it is not ready. */
    private String deploy(Class<?> type) {
        builds.put("n3", type);
        cluster.sim().restart("n3");
        pass(8);
        return unready("n3");
    }

    /** Starts the only node of a real cluster, because simulated nodes keep no record of the builds. */
    private Services startAlone() {
        return Services.start(
                MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(directory),
                Service.COLLECTIONS);
    }

    /** Restarts the real node with a build that stores a quote. Returns why that is refused, or the empty string. */
    private <T> String storeAlone(Class<T> type, T quote) {
        try (Services services = startAlone()) {
            try {
                services.collections().map("quotes", String.class, type).put(type.getName(), quote);
            } catch (ServiceException refused) {
                return Probes.unready(services).orElseThrow();
            }
            return Probes.unready(services).orElse("");
        }
    }

    private static void assertHas(String text, String reason) {
        assertTrue(reason.startsWith("MUSTER-0971") && reason.contains(text), reason);
    }

    @Test
    void aRenameStopsTheRolloutWhileValuesAreWrittenEvenIfNoneIsStored() {
        startCluster();
        quotes("n1", First.Quote.class).clear();
        assertHas("Quote.price to cents without @Formerly(\"price\")", deploy(Renamed.Quote.class));
        assertEquals("", deploy(Annotated.Quote.class));
        assertEquals("", deploy(Replaced.Quote.class));
    }

    @Test
    void valuesThatWereWrittenLongAgoStopEveryBuildThatCannotReadThem() {
        startCluster();
        pass(120);
        assertHas("@Formerly(\"price\")", deploy(Renamed.Quote.class));
        assertHas("LARGE", deploy(Smaller.Quote.class));
        assertHas("too cheap", deploy(Stricter.Quote.class));
        assertHas("cannot read 1 of the values in map<String,Quote> 'quotes'", deploy(Renamed.Quote.class));
        assertEquals("", deploy(Annotated.Quote.class));
        assertEquals("", deploy(First.Quote.class));
    }

    @Test
    void aStopOfAllNodesDoesNotSkipTheTrial() {
        assertEquals("", storeAlone(First.Quote.class, new First.Quote(10, Size.SMALL)));
        assertHas("too cheap", storeAlone(Stricter.Quote.class, new Stricter.Quote(100, Size.SMALL)));
        assertHas("too cheap", storeAlone(Stricter.Quote.class, new Stricter.Quote(100, Size.SMALL)));
        assertEquals("", storeAlone(First.Quote.class, new First.Quote(10, Size.SMALL)));
    }

    @Test
    void aValueThatThePreviousBuildCannotReadStopsNoBuild() {
        assertEquals("", storeAlone(First.Quote.class, new First.Quote(100, Size.SMALL)));
        assertEquals("", storeAlone(Annotated.Quote.class, new Annotated.Quote(10, Size.SMALL)));
        leastPrice = 50;
        assertEquals("", storeAlone(First.Quote.class, new First.Quote(100, Size.SMALL)));
        assertEquals("", storeAlone(First.Quote.class, new First.Quote(100, Size.SMALL)));
        assertEquals("", storeAlone(Stricter.Quote.class, new Stricter.Quote(100, Size.SMALL)));
    }

    @Test
    void anIgnoredJsonPropertyStopsABuildUnlessItIsDropped() {
        assertEquals("", storeAlone(InJson.Quote.class, new InJson.Quote(10)));
        assertHas("JSON property Quote.price", storeAlone(RenamedInJson.Quote.class, new RenamedInJson.Quote(1)));
        try (Services services = startAlone()) {
            var quotes = services.collections().map("quotes", String.class, RenamedInJson.Quote.class);
            var refusal = assertThrows(
                    ServiceException.class,
                    () -> quotes.computeIfPresent(InJson.Quote.class.getName(), (name, quote) -> null));
            assertHas("JSON property Quote.price", String.valueOf(refusal.getMessage()));
            String key = InJson.Quote.class.getName();
            assertThrows(ServiceException.class, () -> quotes.get(key));
            assertThrows(ServiceException.class, () -> quotes.remove(key));
            assertTrue(quotes.containsKey(key));
        }
        assertEquals("", storeAlone(ReplacedInJson.Quote.class, new ReplacedInJson.Quote(1)));
    }

    @Test
    void aStoppedBuildWritesNothingUntilTheValuesAreRemoved() {
        startCluster();
        pass(120);
        assertHas("cannot read 1", deploy(Renamed.Quote.class));
        var quotes = quotes("n3", Renamed.Quote.class);
        var quote = new Renamed.Quote(7, Size.SMALL);
        assertThrows(ServiceException.class, () -> quotes.put("b", quote));

        quotes.clear();
        pass(10);
        assertEquals("", unready("n3"));
        quotes.put("b", quote);
    }

    @Test
    void theServingMembersTellWhichValuesTheyHaveLostSinceTheirStart() {
        startCluster();
        leastPrice = 50;
        assertEquals("", deploy(Stricter.Quote.class));
    }
}
