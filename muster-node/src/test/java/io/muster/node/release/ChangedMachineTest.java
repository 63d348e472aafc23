package io.muster.node.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.muster.ApplyContext;
import io.muster.DeploymentRejectedException;
import io.muster.Dropped;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.StoredAsJson;
import io.muster.node.fixture.Await;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node that is restarted with a state machine whose JSON type or group has changed. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // the builds have classes of the same names
class ChangedMachineTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final String GROUP = MusterNode.DEFAULT_GROUP;

    public record Address(String city, String zip) {}

    /** Stores one customer for a command other than 0, and returns the balance of the first. */
    public abstract static class Build implements StateMachine<Long, Long> {
        abstract void add(long balance);

        abstract long first();

        @Override
        public Long apply(Long balance, ApplyContext context) {
            if (balance != 0) {
                add(balance);
            }
            return first();
        }

        @Override
        public String codeVersion() {
            return getClass().getName();
        }
    }

    public static final class First {
        @StoredAsJson
        public record Customer(long balance, String note, Address address) {
            public long getInterest() {
                return balance / 100;
            }
        }

        public static final class Machine extends Build {
            private final List<Customer> all = new ArrayList<>();

            @Override
            void add(long balance) {
                all.add(new Customer(balance, "", new Address("Rome", "00100")));
            }

            @Override
            long first() {
                return all.getFirst().balance();
            }
        }
    }

    public static final class Renamed {
        public record Address(String city) {}

        @StoredAsJson
        public record Customer(
                long cents, @JsonAlias("address") Address home) {}

        public static final class Machine extends Build {
            private final List<Customer> all = new ArrayList<>();

            @Override
            void add(long balance) {
                all.add(new Customer(balance, new Address("")));
            }

            @Override
            long first() {
                return all.getFirst().cents();
            }
        }
    }

    public static final class Annotated {
        @Dropped("zip")
        public record Address(@JsonProperty("city") String town) {}

        @StoredAsJson
        public record Customer(@JsonAlias("balance") long cents, Address address) {}

        public static final class Machine extends Build {
            private final List<Customer> all = new ArrayList<>();

            @Override
            void add(long balance) {
                all.add(new Customer(balance, new Address("")));
            }

            @Override
            long first() {
                return all.getFirst().cents();
            }
        }
    }

    @TempDir
    Path directory;

    private MusterNode start(String group, Build machine) {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.release", "auto")
                .group(group, machine)
                .start();
    }

    private long write(String group, Build machine, long balance) {
        try (MusterNode node = start(group, machine)) {
            Await.until("the node is ready", () -> node.glance(group).ready());
            return node.group(group).<Long>write(balance, TIMEOUT);
        }
    }

    private static String awaitLoss(MusterNode node) {
        Await.until(
                "the trial fails",
                () -> String.valueOf(node.glance(GROUP).reason()).contains("MUSTER-0611"));
        return String.valueOf(node.glance(GROUP).reason());
    }

    @Test
    void aPropertyThatTheBuildIgnoresStopsItAndLosesNothing() {
        write(GROUP, new First.Machine(), 500);
        try (MusterNode node = start(GROUP, new Renamed.Machine())) {
            String reason = awaitLoss(node);
            assertTrue(reason.contains("lose Customer.balance in JSON, Customer.zip in JSON. Keep its JSON"), reason);
        }
        assertEquals(500, write(GROUP, new First.Machine(), 0));
    }

    @Test
    void anOperatorCanAcceptTheLossOfAProperty() {
        write(GROUP, new First.Machine(), 500);
        try (MusterNode node = start(GROUP, new Renamed.Machine())) {
            awaitLoss(node);
            Await.until(
                    "the problem is logged",
                    () -> node.administration()
                                    .release(GROUP)
                                    .orElseThrow()
                                    .nodes()
                                    .getFirst()
                                    .problem()
                            != null);
            node.administration().acceptLoss(GROUP, TIMEOUT);
            assertEquals(0, node.group(GROUP).<Long>write(0L, TIMEOUT));
        }
    }

    @Test
    void aliasedDroppedEmptyAndDerivedPropertiesStopNothing() {
        write(GROUP, new First.Machine(), 500);
        assertEquals(500, write(GROUP, new Annotated.Machine(), 0));
    }

    @Test
    void aStateMachineInARenamedGroupIsRefused() {
        write("accounts", new First.Machine(), 500);
        var refusal = assertThrows(
                DeploymentRejectedException.class,
                () -> start("ledger", new First.Machine()).close());
        assertTrue(String.valueOf(refusal.getMessage()).contains("list 'accounts' in"), refusal::toString);
        assertEquals(500, write("accounts", new First.Machine(), 0));
    }
}
