package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status names a field that a snapshot cannot keep, until a write has repaired it. */
@Tag("deep")
class SnapshotStatusTest {
    @TempDir
    Path directory;

    public static class Customer {
        @Nullable
        Customer parent;
    }

    public static class Company extends Customer {
        String taxNumber = "";
    }

    @Replicated
    public static class Customers {
        private final List<Customer> all = new ArrayList<>();
        private List<Customer> first = List.of();

        @Write
        public void add(int count) {
            for (int i = 0; i < count; i++) {
                Company company = new Company();
                company.taxNumber = "T" + all.size();
                all.add(company);
            }
        }

        @Write
        public void anonymous(boolean present) {
            all.getLast().parent = present ? new Company() {} : null;
        }

        @Write
        public void view(boolean present) {
            first = present ? all.subList(0, 1) : List.of();
        }

        @Read
        public String lastTaxNumber() {
            return ((Company) all.getLast()).taxNumber + " " + first.size();
        }
    }

    private static void awaitWarning(BeanCluster cluster, String pattern) {
        cluster.await(1, () -> String.valueOf(cluster.status(1).warning()).matches(pattern));
    }

    private static void snapshot(BeanCluster cluster, int node) {
        cluster.administration(node).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
    }

    @Test
    void aFieldIsNamedBeforeTheNextSnapshotOrByIt() {
        try (BeanCluster cluster = new BeanCluster(directory, 1)) {
            cluster.properties.put("muster.release", "off");
            // The finding would fail the test before the status shows it.
            cluster.properties.put("muster.checks.determinism", "warn");
            cluster.startAll(Customers.class);
            Customers customers = cluster.on(1, Customers.class);
            customers.add(1);
            customers.anonymous(true);
            awaitWarning(cluster, "MUSTER-0660 .*Customers.all.*static nested class.*");
            customers.anonymous(false);
            customers.view(true);
            awaitWarning(cluster, "MUSTER-0661 .*Customers.first.*Store a copy.*");
            customers.view(false);
            awaitWarning(cluster, "null");

            // Only a snapshot looks this far.
            customers.add(30_000);
            customers.anonymous(true);
            assertThrows(RuntimeException.class, () -> snapshot(cluster, 1));
            awaitWarning(cluster, "MUSTER-0660 .*Customers.all.*static nested class.*");
            assertTrue(cluster.status(1).ready());
            customers.anonymous(false);
            snapshot(cluster, 1);
            awaitWarning(cluster, "null");
        }
    }

    @Test
    void everyMemberSavesAndRestoresASubclass() {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            cluster.startAll(Customers.class);
            cluster.on(1, Customers.class).add(2);
            for (int node = 1; node <= 3; node++) {
                assertEquals("T1 0", cluster.on(node, Customers.class).lastTaxNumber());
                snapshot(cluster, node);
            }
            cluster.startAll(Customers.class);
            assertEquals("T1 0", cluster.on(2, Customers.class).lastTaxNumber());
        }
    }
}
