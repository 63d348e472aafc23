package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessInjectionPoint;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ways of injection that Quarkus and Helidon add to those of CDI. */
@Tag("slow")
class RuntimeHabitsTest {
    @ApplicationScoped
    public static class Hall {
        @ConfigProperty(name = "hall.seats", defaultValue = "10")
        Integer capacity;

        @DeterminismReviewed("MUSTER-1128: the property has no value")
        @ConfigProperty(name = "hall.unused")
        String unused;

        private int sold;

        @Replicated
        public int sell() {
            return capacity - ++sold;
        }
    }

    /** Gives an injection point the qualifier of its own producer, as Helidon does for a claim of a JWT. */
    public static class Claims implements Extension {
        void qualify(@Observes ProcessInjectionPoint<?, ?> event) {
            if (event.getInjectionPoint().getMember().getName().equals("user")) {
                event.configureInjectionPoint().addQualifier(NamedLiteral.of("user"));
            }
        }
    }

    @ApplicationScoped
    public static class Token {
        @Produces
        @Named("user")
        Supplier<String> upn() {
            return () -> "ann";
        }

        @Produces
        @Named("issuer")
        Supplier<String> iss() {
            return () -> "shop";
        }
    }

    @ApplicationScoped
    public static class Points {
        @Inject
        Supplier<String> user;

        private int points;

        @Replicated
        public void award() {
            points++;
        }

        public String mine() {
            return user.get() + points;
        }
    }

    @Test
    void theSimulatorInjectsAPropertyWithoutInject() {
        try (Warnings warnings = new Warnings();
                Sim sim = Sim.open(1, 3, Hall.class)) {
            assertEquals(9, sim.bean(sim.leader(), Hall.class).sell());
            assertEquals(3, warnings.with("Hall.unused is not injected").size());
        }
    }

    @Test
    void aReplicaGetsTheInjectionPointThatAnExtensionHasRewritten() {
        try (Container container =
                Container.with(Map.of(), weld -> weld.addExtension(new Claims()), Points.class, Token.class)) {
            container.get(Points.class).award();
            assertEquals("ann1", container.get(Points.class).mine());
        }
    }
}
