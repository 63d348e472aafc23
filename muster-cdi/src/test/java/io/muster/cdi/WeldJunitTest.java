package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.cdi.extension.MusterExtension;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.testing.host.Settings;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import java.util.Map;
import org.jboss.weld.junit5.EnableWeld;
import org.jboss.weld.junit5.WeldInitiator;
import org.jboss.weld.junit5.WeldSetup;
import org.jboss.weld.junit5.auto.AddExtensions;
import org.jboss.weld.junit5.auto.EnableAutoWeld;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/** Replicated beans under the JUnit extensions of Weld. */
@Tag("slow")
class WeldJunitTest {
    private static Settings settings;

    /** Hides the system properties of this build, some of which would be unknown keys. */
    @BeforeAll
    static void configure() {
        settings = Settings.ofTest(Map.of("muster.node.port", "0"));
    }

    @AfterAll
    static void restore() {
        settings.close();
    }

    @Replicated
    public static class Tickets {
        private int sold;

        @Write
        public int sell() {
            return ++sold;
        }

        @Read
        public int sold() {
            return sold;
        }
    }

    @ApplicationScoped
    public static class Counter {
        @Inject
        Tickets tickets;

        public int sellTwo() {
            tickets.sell();
            return tickets.sell();
        }
    }

    private static void sells(Counter counter, Tickets tickets) {
        MusterNode node =
                CDI.current().select(ServiceRuntime.class).get().services().node();
        assertEquals(0, tickets.sold(), "each test has a new node");
        assertEquals(2, counter.sellTwo());
        assertEquals(2, tickets.sold());
        assertEquals(Preset.TESTING, node.config().preset());

        // A plain bean would answer without the node.
        node.close();
        assertThrows(MusterException.class, tickets::sell);
    }

    @Nested
    @EnableWeld
    class Listed {
        @WeldSetup
        WeldInitiator weld = WeldInitiator.of(WeldInitiator.createWeld()
                .addExtension(new MusterExtension())
                .addBeanClasses(Tickets.class, Counter.class));

        @Inject
        Counter counter;

        @Inject
        Tickets tickets;

        @RepeatedTest(2)
        void aListedBeanIsReplicated() {
            sells(counter, tickets);
        }
    }

    @Nested
    @EnableAutoWeld
    @AddExtensions(MusterExtension.class)
    class Scanned {
        @Inject
        Counter counter;

        @Inject
        Tickets tickets;

        @RepeatedTest(2)
        void anInjectedBeanIsReplicated() {
            sells(counter, tickets);
        }
    }
}
