package io.muster.service.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.config.ClientIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.deployment.Shop.Narrow;
import io.muster.service.deployment.Shop.Wide;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.management.internal.Probes;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three members and the client n4. The member n3 has stored a field that the other nodes lack. */
@Tag("slow")
class ChangedValuesTest {
    private static final Narrow.Parcel NARROW = new Narrow.Parcel("a", Narrow.Speed.NORMAL);

    private final Map<String, Services> nodes = new TreeMap<>();
    private SimNodes sim;

    @BeforeEach
    void start() {
        sim = SimNodes.builder(1)
                .nodes(4)
                .founders(3)
                .properties(id -> id.equals("n4") ? Map.of("muster.role", "client") : Map.of())
                .groups(id -> {
                    Map<String, String> keys = id.startsWith("n4")
                            ? Map.of("muster.role", "client", "muster.peers", "n1=n1:9993")
                            : Map.of();
                    Services services = Services.prepare(
                            MusterConfig.read(keys::get, keys.keySet()).orThrow(), List.of(Service.COLLECTIONS));
                    nodes.put(ClientIds.nameOf(id), services);
                    return services.handlers();
                })
                .onStart(node -> nodes.get(ClientIds.nameOf(node.id())).attach(node))
                .beforeStop(node -> nodes.get(ClientIds.nameOf(node.id())).close())
                .start();
        pass(3);
        narrow("n1").put("a", NARROW);
        storeVoucher();
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private void pass(int seconds) {
        sim.runFor(Duration.ofSeconds(seconds));
    }

    private void restart(String node) {
        sim.restart(node);
        pass(3);
    }

    private void storeVoucher() {
        restart("n3");
        nodes.get("n3").collections().map("m", String.class, Wide.Parcel.class).put("a", Wide.parcel("a", "V"));
    }

    private ReplicatedMap<String, Narrow.Parcel> narrow(String node) {
        return nodes.get(node).collections().map("m", String.class, Narrow.Parcel.class);
    }

    private void change(String node) {
        assertEquals(NARROW, narrow(node).computeIfPresent("a", (key, value) -> NARROW));
    }

    private void assertRefused(String node) {
        assertEquals(
                "MUSTER-0971",
                assertThrows(ServiceException.class, () -> change(node)).code());
    }

    private List<String> listed() {
        pass(6);
        return nodes.get("n2").unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.is(ProblemKind.STRANDED_WORK))
                .map(Problem::subject)
                .toList();
    }

    private List<String> accept() {
        return nodes.get("n2").unwrap(Builds.class).acceptLoss();
    }

    @Test
    void aFieldIsListedOnceNoMemberHasItAndOneCommandDiscardsIt() {
        assertRefused("n1");
        assertEquals(List.of(), listed());
        assertEquals(List.of(), accept());

        restart("n3");
        assertRefused("n1");
        assertEquals(List.of("field Parcel.voucher"), listed());
        assertEquals(List.of("Parcel.voucher"), accept());
        change("n1");
        assertEquals(List.of(), listed());
    }

    @Test
    void theConsentDoesNotCoverALaterRollout() {
        restart("n3");
        assertRefused("n1");
        pass(4);
        assertEquals(List.of("Parcel.voucher"), accept());
        storeVoucher();
        assertRefused("n1");
    }

    @Test
    void anAbsentMemberMayHaveTheField() {
        sim.stop("n3");
        pass(3);
        assertRefused("n2");
        assertEquals(List.of(), listed());
        String refusal = assertThrows(ServiceException.class, this::accept).getMessage();
        assertTrue(refusal.contains("[n3] do not answer"), refusal);
        assertRefused("n2");
    }

    @Test
    void aNodeIsUnreadyWhileAnotherWritesATypeThatItCannotRead() {
        var first = nodes.get("n1").collections().map("r", String.class, Edition.First.Parcel.class);
        first.put("a", new Edition.First.Parcel("a", 1));
        restart("n3");
        var retyped = nodes.get("n3").collections().map("r", String.class, Edition.Retyped.Parcel.class);
        pass(2);
        String reason = Probes.unready(nodes.get("n3")).orElse("");
        assertTrue(reason.contains("Parcel.delay from long to Duration, and n1 keeps writing"), reason);
        var parcel = new Edition.Retyped.Parcel("b", Duration.ZERO);
        assertThrows(ServiceException.class, () -> retyped.put("b", parcel));

        pass(60);
        reason = Probes.unready(nodes.get("n3")).orElse("");
        assertTrue(reason.contains("cannot read 1 of the values"), reason);
        first.clear();
        pass(5);
        assertEquals(Optional.empty(), Probes.unready(nodes.get("n3")));
        retyped.put("b", parcel);
    }

    @Test
    void theRefusalsOfAClientAreListedAndEndWithTheConsent() {
        restart("n3");
        restart("n4");
        assertRefused("n4");
        assertEquals(List.of("field Parcel.voucher"), listed());
        assertEquals(List.of("Parcel.voucher"), accept());
        change("n4");
        storeVoucher();
        assertRefused("n4");
    }
}
