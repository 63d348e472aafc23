package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.codec.Codecs;
import io.muster.codes.ServiceCodes;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A service refuses a stored value whose containers would lose elements, and keeps it. */
@Tag("slow")
@SuppressWarnings("serial") // a reference only names a job
class LostElementsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Stands for a build in which the constructors below ignore case. */
    private static final AtomicBoolean IGNORES_CASE = new AtomicBoolean();

    private final List<Integer> shipped = new ArrayList<>();
    private ServiceCluster cluster;
    private Services node;

    record Sku(String code) {
        Sku {
            code = IGNORES_CASE.get() ? code.toLowerCase(Locale.ROOT) : code;
        }
    }

    record Basket(Map<Sku, Integer> counts) {}

    record Labels(List<Sku> all) {
        Labels {
            all = all.stream().distinct().toList();
        }
    }

    public interface Cart {
        @Rpc(persisted = true)
        int touch();
    }

    public interface Careless {
        @Rpc(persisted = true)
        int touch() throws Exception;
    }

    public record Filling() implements WorkflowCode<String, Basket> {
        @Override
        public Basket run(String input, WorkflowContext wf) {
            Basket basket = basket();
            IGNORES_CASE.set(true);
            return basket;
        }
    }

    public record Catching() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            try {
                return "got " + wf.child(Filling.class, input).join().counts().size();
            } catch (Exception e) {
                return "caught";
            }
        }
    }

    public class Shipping {
        public void ship(Basket basket) {
            shipped.add(basket.counts().size());
        }
    }

    private static Basket basket() {
        return new Basket(Map.of(new Sku("a"), 1, new Sku("A"), 2));
    }

    private static int touch(EntityContext context) {
        Basket basket = context.state(Basket.class).orElseGet(LostElementsTest::basket);
        context.save(basket);
        return basket.counts().size();
    }

    private static int touchOrReset(EntityContext context) {
        try {
            return touch(context);
        } catch (RuntimeException e) {
            context.save(new Basket(Map.of()));
            return 0;
        }
    }

    @BeforeEach
    void start() {
        IGNORES_CASE.set(false);
        cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "1"),
                on -> {
                    on.entities()
                            .register(EntityType.<Cart>builder("cart", Cart.class, self -> () -> touch(self))
                                    .maxDeliveries(1)
                                    .build());
                    on.entities()
                            .register(EntityType.<Careless>builder(
                                            "careless", Careless.class, self -> () -> touchOrReset(self))
                                    .maxDeliveries(1)
                                    .build());
                    on.workflowRegistry().register(Filling.class, WorkflowOptions.named("filling"), Filling::new);
                    on.workflowRegistry().register(Catching.class, WorkflowOptions.named("catching"), Catching::new);
                    on.jobs().register(new Shipping(), "ship", JobOptions.DEFAULT.withName("ship"));
                },
                Service.COLLECTIONS,
                Service.TOPICS,
                Service.ENTITIES,
                Service.WORKFLOWS);
        node = cluster.on("n1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void assertRefused(String type, Executable call) {
        String message = assertThrows(RuntimeException.class, call).toString();
        assertTrue(message.contains("muster.codec.accept-loss=" + type), message);
    }

    @Test
    void anEntityKeepsItsState() {
        Cart cart = node.entities().of(Cart.class).get("c");
        cart.touch();
        IGNORES_CASE.set(true);
        assertRefused("Basket", cart::touch);
        IGNORES_CASE.set(false);
        assertEquals(2, cart.touch());
    }

    @Test
    void anEntityCannotCatchOrDeclareTheRefusal() throws Exception {
        Careless cart = node.entities().of(Careless.class).get("c");
        cart.touch();
        IGNORES_CASE.set(true);
        assertEquals(
                ServiceCodes.DEAD_LETTER,
                assertThrows(ServiceException.class, cart::touch).code());
        IGNORES_CASE.set(false);
        assertEquals(2, cart.touch());
    }

    @Test
    void aWorkflowCannotCatchTheRefusal() {
        var run = node.workflows().start(Catching.class, "k", "");
        cluster.sim().runFor(Duration.ofSeconds(5));
        String status = run.describe().toString();
        assertTrue(status.contains("muster.codec.accept-loss=Basket"), status);
    }

    @Test
    void aWatcherMissesNoChange() {
        var map = node.collections().map("m", String.class, Basket.class);
        map.put("k", basket());
        IGNORES_CASE.set(true);
        List<Object> seen = new ArrayList<>();
        map.watch(seen::add);
        cluster.sim().runFor(Duration.ofSeconds(1));
        map.keySet().remove("k");
        cluster.sim().runFor(Duration.ofSeconds(1));
        assertEquals(2, seen.size(), seen::toString);
    }

    @Test
    void aStoredValueIsRefusedAndKept() {
        var map = node.collections().map("m", String.class, Basket.class);
        var topic = node.topics().durable("t", Basket.class);
        map.put("kept", basket());
        topic.publish(basket());
        IGNORES_CASE.set(true);
        assertRefused("Basket", () -> map.get("kept"));
        assertRefused("Basket", () -> map.compute("kept", (key, old) -> old));
        assertRefused("Basket", () -> topic.read(0, 1));
        assertRefused("Basket", () -> map.remove("kept"));
        IGNORES_CASE.set(false);
        assertEquals(basket(), map.get("kept"));
    }

    @Test
    void aJobDoesNotRunWithAPartOfItsArgument() {
        node.jobs().of(Shipping::ship).enqueue("k", basket(), StartOptions.DEFAULT.withDelay(Duration.ofSeconds(2)));
        IGNORES_CASE.set(true);
        cluster.sim().runFor(Duration.ofSeconds(5));
        assertEquals(List.of(), shipped);
        IGNORES_CASE.set(false);
        node.workflows().execution("job:ship", "k").resume();
        cluster.sim().runUntil("the job", LIMIT, () -> !shipped.isEmpty());
        assertEquals(List.of(2), shipped);
    }

    @Test
    void thePrintedPropertyAcceptsWhatAConstructorRemoves() {
        var map = node.collections().map("m", String.class, Labels.class);
        map.put("k", new Labels(List.of(new Sku("a"), new Sku("A"))));
        IGNORES_CASE.set(true);
        assertRefused("Labels", () -> map.get("k"));
        Map<String, String> keys = Map.of("muster.codec.accept-loss", "Labels");
        Codecs.configure(MusterConfig.read(keys::get, keys.keySet()).orThrow());
        assertEquals(1, map.get("k").all().size());
    }

    record Groups(List<String> tags) {
        Groups {
            tags = new ArrayList<>(new LinkedHashSet<>(tags));
        }
    }

    @Test
    void theBuildThatStoresAValueReadsIt() {
        Groups groups = new Groups(List.of("a"));
        groups.tags().add("a");
        var map = node.collections().map("m", String.class, Groups.class);
        map.put("k", groups);
        assertEquals(List.of("a"), map.get("k").tags());
    }
}
