package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.spi.ContextCarrier;
import io.muster.spi.Tracer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The values of context carriers and the trace parent, on their way to entities. */
class EntityContextTest {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final List<String> spanParents = new CopyOnWriteArrayList<>();
    private int traces;
    private final ServiceCluster cluster =
            new ServiceCluster(1, Map.of("muster.shards", "2"), this::deploy, Service.ENTITIES);

    public interface Desk {
        @Rpc(persisted = true)
        void forward();

        @Rpc(persisted = true)
        void stored();

        @Rpc
        void direct();
    }

    private void deploy(Services services) {
        services.addContextCarrier(new ContextCarrier() {
            @Override
            public Map<String, String> capture() {
                return TENANT.get() == null ? Map.of() : Map.of("tenant", TENANT.get());
            }

            @Override
            public Runnable restore(Map<String, String> values) {
                TENANT.set(values.get("tenant"));
                return TENANT::remove;
            }
        });
        services.node()
                .telemetry()
                .export(
                        new Tracer() {
                            @Override
                            public Span start(String trace, String name, Map<String, String> attributes) {
                                return Span.NONE;
                            }

                            @Override
                            public Span start(
                                    String parent, String trace, String name, Map<String, String> attributes) {
                                spanParents.add(parent);
                                return Span.NONE;
                            }

                            @Override
                            public String traceParent() {
                                return "trace" + ++traces;
                            }
                        },
                        (name, micros) -> {});
        services.entities()
                .register(EntityType.<Desk>builder("desk", Desk.class, self -> new Desk() {
                            @Override
                            public void forward() {
                                services.entities().of(Desk.class).get("called").stored();
                                services.entities().of(Desk.class).get("asked").direct();
                                services.entities().of(Desk.class).ref("told").tell(Desk::stored);
                            }

                            @Override
                            public void stored() {
                                seen.add(self.id() + " " + TENANT.get());
                            }

                            @Override
                            public void direct() {
                                stored();
                            }
                        })
                        .build());
    }

    @AfterEach
    void close() {
        TENANT.remove();
        cluster.close();
    }

    @Test
    void theContextReachesAllKindsOfCallsAndARepetitionMayHaveAnother() {
        Desk first =
                cluster.on("n1").entities().of(Desk.class).ref("first").key("k").client();
        TENANT.set("acme");
        first.forward();
        TENANT.remove();
        first.forward();
        cluster.sim().runFor(Duration.ofSeconds(1));
        assertEquals(List.of("called acme", "asked acme", "told acme"), seen);
        assertEquals(List.of("trace1", "trace2", "trace3", "trace4"), spanParents);
    }
}
