package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.bytecode.ApplicationContent;
import io.muster.bytecode.OwnClasses;
import io.muster.bytecode.WriteInputs;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.smallrye.config.ConfigMapping;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The properties that each write of a bean reaches. Only other code uses the property {@code zone}. */
@Tag("slow")
class WriteInputsTest {
    private static final List<String> KNOWN =
            List.of("zone", "vat.de", "VAT_FR", "passed", "limits.max-items", "limits.zone");

    record Sold() {}

    interface Rule {
        int rate();
    }

    @ConfigMapping(prefix = "limits")
    interface Limits {
        int maxItems();

        String zone();
    }

    @ConfigProperties(prefix = "post")
    static class Postage {
        int letter;
        String zone;
    }

    static class Fees implements Rule {
        static int global;

        @Inject
        @ConfigProperty(name = "field")
        int field;

        @Inject
        @ConfigProperty(name = "observer")
        int observer;

        @Inject
        @ConfigProperty(name = "muster.node.id")
        String node;

        final Map<String, Integer> table = new HashMap<>();
        final long parameter;
        final String zone;

        @Inject
        Fees(@ConfigProperty(name = "parameter") long parameter, @ConfigProperty(name = "zone") String zone) {
            this.parameter = parameter;
            this.zone = zone;
        }

        @Override
        public int rate() {
            return field + node.length();
        }

        @PostConstruct
        void fill() {
            table.put("zone", ConfigProvider.getConfig().getValue("filled", int.class));
        }

        void onStart(@Observes Startup event, @ConfigProperty(name = "started") int value) {
            setGlobal(value);
        }

        static void setGlobal(int value) {
            global = value;
        }

        int onSold(@Observes Sold event) {
            return observer;
        }

        @Produces
        @Named("duty")
        int duty(@ConfigProperty(name = "producer") int duty) {
            return duty;
        }

        @Produces
        @Named("other")
        int other() {
            return zone.length();
        }
    }

    static class Till {
        @Inject
        Rule rule;

        @Inject
        Fees fees;

        @Inject
        Limits limits;

        @Inject
        Postage postage;

        @Inject
        Event<Sold> sales;

        @Inject
        @Named("duty")
        int duty;

        int field() {
            return rule.rate();
        }

        long parameter() {
            return fees.parameter;
        }

        int filled() {
            return fees.table.size();
        }

        int started() {
            return Fees.global;
        }

        void observer() {
            sales.fire(new Sold());
        }

        int producer() {
            return duty;
        }

        int computed() {
            return lookUp("vat." + hashCode()) + lookUp("passed");
        }

        int grouped() {
            return limits.maxItems() + postage.letter;
        }

        String system() {
            return System.getProperty("user.dir");
        }

        static int lookUp(String name) {
            return ConfigProvider.getConfig().getValue(name, int.class);
        }
    }

    @Replicated
    public static class Journal {
        @Inject
        @ConfigProperty(name = "zone")
        String zone;

        private int lines;

        @Write
        public int add() {
            System.getLogger("journal").log(System.Logger.Level.DEBUG, zone);
            return ++lines;
        }
    }

    @Test
    void aWriteReachesOnlyThePropertiesThatItCanRead() throws Exception {
        for (String way : List.of("field", "parameter", "filled", "started", "observer", "producer")) {
            assertEquals(Set.of(way), properties(way));
        }
        assertEquals(Set.of("vat.de", "VAT_FR", "passed"), properties("computed"));
        assertEquals(
                Set.of("limits.max-items", "limits.max_items", "limits.maxItems", "post.letter"),
                properties("grouped"));
        assertEquals(Set.of("user.dir"), properties("system"));
    }

    private static Set<String> properties(String write) throws NoSuchMethodException {
        OwnClasses classes = new OwnClasses(ApplicationContent.of(List.of(Till.class)), field -> false);
        WriteInputs inputs = new WriteInputs(classes, List.of(Fees.class, Postage.class));
        inputs.add(Till.class, Till.class.getDeclaredMethod(write));
        return inputs.names().properties(() -> KNOWN, name -> "1").keySet();
    }

    @Test
    void aReachedPropertyMakesANewReleaseUnlessItIsLocal(@TempDir Path directory) {
        try (BeanCluster cluster = new BeanCluster(directory, 1)) {
            cluster.useSmallSegments();
            assertNotEquals(release(cluster, "east"), release(cluster, "west"));
            cluster.properties.put("muster.node.local", "tls/node.p12, zone");
            assertEquals(release(cluster, "east"), release(cluster, "west"));
            assertEquals(5, cluster.on(1, Journal.class).add());
        }
    }

    private static String release(BeanCluster cluster, String zone) {
        cluster.properties.put("zone", zone);
        cluster.startAll(Journal.class);
        cluster.on(1, Journal.class).add();
        return cluster.release(1).active();
    }
}
