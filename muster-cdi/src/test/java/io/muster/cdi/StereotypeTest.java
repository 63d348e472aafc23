package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.guard.MissingExtensionInterceptor;
import jakarta.enterprise.inject.Stereotype;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replicated class never becomes a plain local bean. */
@Tag("slow")
class StereotypeTest {
    @Stereotype
    @Replicated(group = "shop")
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Aggregate {}

    @Stereotype
    @Aggregate
    @Retention(RetentionPolicy.RUNTIME)
    public @interface ShopAggregate {}

    @Stereotype
    @Replicated(group = "bank")
    @Retention(RetentionPolicy.RUNTIME)
    public @interface BankAggregate {}

    @ShopAggregate
    public static class Visits {
        private int count;

        @Write
        public int add() {
            return ++count;
        }

        public int count() {
            return count;
        }
    }

    @ShopAggregate
    @BankAggregate
    public static class Ambiguous {}

    @Test
    void stereotypeOfAStereotypeMakesABeanReplicated(@TempDir Path directory) {
        Map<String, String> onDisk = Map.of("muster.data.dir", directory.toString());
        for (int start = 1; start <= 2; start++) {
            try (Container container = Container.with(onDisk, Visits.class, MissingExtensionInterceptor.class)) {
                assertEquals(List.of("shop"), container.get(Cluster.class).groups());
                assertEquals(start, container.get(Visits.class).add());
            }
        }
    }

    @Test
    void stereotypesThatDisagreeAreRejected() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Ambiguous.class))
                .getMessage();
        assertTrue(message.contains("MUSTER-1123 Ambiguous"), message);
    }

    @Test
    void withoutTheExtensionEveryInjectedCallFails() {
        // Discovery stays on, so the container has to find the guard through the module's beans.xml.
        ClassLoader withoutServices = new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.endsWith(".spi.Extension") ? Collections.emptyEnumeration() : super.getResources(name);
            }
        };
        try (WeldContainer weld = new Weld(UUID.randomUUID().toString())
                .setClassLoader(withoutServices)
                .addBeanClasses(Visits.class)
                .initialize()) {
            Visits visits = weld.select(Visits.class).get();
            String message =
                    assertThrows(IllegalStateException.class, visits::add).getMessage();
            assertTrue(message.startsWith("MUSTER-1124 Visits.add belongs to a @Replicated bean"), message);
            assertThrows(IllegalStateException.class, visits::count);
        }
        assertEquals(1, new Visits().add());
    }
}
