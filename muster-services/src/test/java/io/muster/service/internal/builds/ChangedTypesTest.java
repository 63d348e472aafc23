package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.config.ClientIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The member n1 and the client n2 run builds in which a member of one class has different types. */
@SuppressWarnings({"SameNameButDifferent", "serial"}) // two builds of one class; a reference only names a job
class ChangedTypesTest {
    // At midnight, the bytes are also those of an Instant.
    private static final First.Order LOCAL = new First.Order(LocalDateTime.of(2030, 1, 1, 0, 0));
    private static final Second.Order GLOBAL = new Second.Order(Instant.EPOCH);

    private final Map<String, Services> nodes = new TreeMap<>();
    private final SimNodes sim = start();

    static final class First {
        record Order(LocalDateTime due) {}

        final List<Order> shipped = new ArrayList<>();

        void ship(Order order) {
            shipped.add(order);
        }
    }

    static final class Second {
        record Order(Instant due) {}

        final List<Order> shipped = new ArrayList<>();

        void ship(Order order) {
            shipped.add(order);
        }
    }

    public interface Cart {
        @Rpc(persisted = true)
        void touch();
    }

    private SimNodes start() {
        Map<String, String> keys = Map.of("muster.shards", "1");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        List<Service> services = List.of(Service.COLLECTIONS, Service.TOPICS, Service.WORKFLOWS, Service.ENTITIES);
        SimNodes started = SimNodes.builder(1)
                .nodes(2)
                .founders(1)
                .property("muster.shards", "1")
                .properties(id -> id.equals("n2") ? Map.of("muster.role", "client") : Map.of())
                .groups(id -> {
                    nodes.put(id, Services.prepare(config, services));
                    return on(id).handlers();
                })
                .onStart(node -> on(ClientIds.nameOf(node.id())).attach(node))
                .start();
        started.runFor(Duration.ofSeconds(5));
        started.restart("n2");
        return started;
    }

    @AfterEach
    void stop() {
        sim.close();
    }

    private Services on(String node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    private static void assertRefused(String place, Executable call) {
        ServiceException refusal = assertThrows(ServiceException.class, call);
        assertEquals("MUSTER-0971", refusal.code());
        String message = String.valueOf(refusal.getMessage());
        assertTrue(message.contains(place + ", because it changes Order.due from LocalDateTime to Instant"), message);
    }

    @Test
    void aRetypedBuildIsRefusedAndLeavesTheDataToTheOldOne() {
        on("n2").collections().map("m", String.class, First.Order.class).put("a", LOCAL);
        on("n2").collections().queue("q", First.Order.class).add(LOCAL);
        on("n2").topics().durable("t", First.Order.class).publish(LOCAL);
        sim.restart("n2");
        sim.runFor(Duration.ofSeconds(5));

        for (Services retyped : nodes.values()) {
            var map = retyped.collections().map("m", String.class, Second.Order.class);
            assertRefused("'m'", () -> map.put("b", GLOBAL));
            assertRefused("'m'", () -> map.get("a"));
            assertRefused("'m'", () -> map.remove("a"));
            assertRefused(
                    "'q'",
                    () -> retyped.collections().queue("q", Second.Order.class).add(GLOBAL));
            assertRefused(
                    "'t'",
                    () -> retyped.topics().durable("t", Second.Order.class).publish(GLOBAL));
            retyped.collections().map("other", String.class, Second.Order.class).put("a", GLOBAL);
        }
        assertEquals(
                LOCAL,
                on("n1").collections().map("m", String.class, First.Order.class).get("a"));
    }

    @Test
    void theStoredNameOfItsTypeProtectsACollectionOfScalars() {
        on("n1").collections().map("m", String.class, LocalDateTime.class).put("a", LOCAL.due());
        var retyped = on("n1").collections().map("m", String.class, Instant.class);
        assertEquals(
                "MUSTER-0830",
                assertThrows(ServiceException.class, () -> retyped.get("a")).code());
    }

    @Test
    void aJobWaitsForTheTypesThatItWasStoredWith() {
        First first = new First();
        Second second = new Second();
        JobOptions options = JobOptions.DEFAULT.withName("ship");
        on("n1").jobs().register(second, "ship", options);
        on("n2").jobs().register(first, "ship", options);
        on("n2").jobs().enqueue(First::ship, LOCAL);
        sim.runFor(Duration.ofSeconds(30));
        assertEquals(List.of(), second.shipped);
        assertRefused("'job:ship'", () -> on("n1").jobs().enqueue(Second::ship, GLOBAL));

        sim.restart("n1");
        on("n1").jobs().register(first, "ship", options);
        sim.runUntil("the job", Duration.ofMinutes(1), () -> !first.shipped.isEmpty());
        assertEquals(List.of(LOCAL), first.shipped);
    }

    private Entities<Cart> deploy(Consumer<EntityContext> code) {
        sim.restart("n1");
        return on("n1").entities()
                .register(EntityType.<Cart>builder("cart", Cart.class, context -> () -> code.accept(context))
                        .build());
    }

    @Test
    void aCallWaitsForTheTypesOfTheSavedState() {
        Entities<Cart> carts = deploy(context -> context.save(LOCAL));
        carts.get("a").touch();
        // The history of a simulated member has no file, so the client carries it across each restart.
        on("n2").collections().map("m", String.class, First.Order.class).put("a", LOCAL);

        List<Object> seen = new ArrayList<>();
        carts = deploy(context -> seen.add(context.state(Second.Order.class).orElseThrow()));
        sim.runFor(Duration.ofSeconds(65));
        carts.ref("a").tell(Cart::touch);
        sim.runFor(Duration.ofSeconds(30));
        assertEquals(List.of(), seen);

        deploy(context -> seen.add(context.state(First.Order.class).orElseThrow()));
        sim.runUntil("the call", Duration.ofMinutes(1), () -> !seen.isEmpty());
        assertEquals(List.of(LOCAL), seen);
    }
}
