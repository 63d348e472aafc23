package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.DeploymentMessages.deploy;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Replayable;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the deployment says of code that loses or forks data. Both front ends must say the same. */
@Tag("slow")
class DataLossChecksTest {

    /** Has a mistake for each stage of the checks. */
    @ApplicationScoped
    public static class Mistakes {
        private static final List<String> NAMES = new ArrayList<>();
        private final List<Upload> uploads = new ArrayList<>();

        @Replicated
        public void add(String name) {
            NAMES.add(name);
        }

        public int size() {
            return NAMES.size();
        }

        @Replicated
        public long time() {
            return System.currentTimeMillis();
        }

        @Replicated
        public void upload(Upload upload) {
            uploads.add(upload);
        }

        public int count() {
            return uploads.size();
        }

        @Replicated
        public void replace(Upload upload) {}

        public void look() {}

        @DeterminismReviewed("it only checks")
        public void check() {}
    }

    @Workflow
    public static class Stamping implements WorkflowCode<String, Instant> {
        @Override
        public Instant run(String input, WorkflowContext context) {
            return Replayable.now();
        }
    }

    public record Upload(InputStream content) {}

    @ApplicationScoped
    public static class Mailer {
        @Job
        public static void send() {}
    }

    @Test
    void valuesOfOneNodeAreFollowedToTheState() throws IOException {
        List<String> found = assertNamesHold(ForkingBeans.Flows.class);
        assertEntry(
                found,
                "MUSTER-1121 Flows.errorAfterStoring",
                "Write LocalDate.now(Replayable.clock().withZone(ZoneId.of(",
                "LocalDate.now()");
        assertEntry(
                found,
                "MUSTER-1122 Flows.warningOfLocale",
                "Write toLowerCase(Locale.ROOT) instead",
                "name.toLowerCase()");
    }

    @Test
    void hashOrderAndValuesThatFailASnapshotGetWarnings() throws IOException {
        List<String> found = assertNamesHold(Tables.class);
        assertEntry(found, "MUSTER-1122 Tables.warningOfBreak", "or a LinkedHashSet", "free : seats");
        assertEntry(found, "MUSTER-1137 Tables.warningOfArgument", "values of the map as Seat", "notes.put");
    }

    @Test
    void dataInStaticFieldsIsRefusedAndCachesAreNot() throws IOException {
        assertEntry(
                assertNamesHold(ForkingBeans.Statics.class, ForkingBeans.StaticReader.class),
                "MUSTER-1129 Statics.errorFromMap",
                "remove static",
                "PAGES.get(key)");
    }

    @Test
    void callersThatRelyOnSharedObjectsAreNamedWithTheirLines() throws IOException {
        List<String> found = assertNamesHold(
                CopyingBeans.Shelf.class, CopyingBeans.Desk.class, CopyingBeans.Front.class, CopyingBeans.Seeds.class);
        assertEntry(
                found, "MUSTER-1134 Desk.errorInOptional", "the result of Shelf.find(long)", "ifPresent(Book::lend)");
        assertEntry(found, "MUSTER-1131 Desk.errorReadsId", "Continue with the result: x = save(x)", "return book.id");
        assertEntry(found, "MUSTER-1136 Seeds.warningAtStart(", "@PostConstruct", "shelf.quietAdd");
    }

    @Test
    void aWriteAtTheStartOfTheApplicationScopeGetsAWarning() throws IOException {
        assertEntry(
                deploy(() -> Container.of(CopyingBeans.Shelf.class, CopyingBeans.EarlySeeds.class)),
                "warning MUSTER-1136 EarlySeeds.seed",
                "@PostConstruct",
                "shelf.quietAdd");
    }

    @Test
    void aWriteThatObservesTheStartGetsAWarning() throws IOException {
        assertEntry(
                deploy(() -> Container.of(CopyingBeans.OwnSeeds.class)),
                "warning MUSTER-1136 OwnSeeds.seed",
                "@PostConstruct",
                "names.add");
    }

    @Test
    void aWorkflowMustNotUseReplayable() throws IOException {
        assertEntry(
                deployBoth(Stamping.class), "error MUSTER-1675 Stamping.run", "WorkflowContext", "Replayable.now()");
    }

    @Test
    void theRemediesForCopiesAndSeedsKeepEveryChange() {
        Class<?>[] beans = {CopyingBeans.Library.class, CopyingBeans.Librarian.class};
        assertEquals(List.of(), deployBoth(beans));
        try (Sim sim = Sim.open(1, 3, beans)) {
            sim.bean(sim.leader(), CopyingBeans.Librarian.class).replaceFirst(new CopyingBeans.Book());
            sim.nodes().forEach(sim::crash);
            sim.restartAll();
            assertEquals(
                    List.of("2:0", "3:1"),
                    sim.bean(sim.leader(), CopyingBeans.Library.class).loans());
        }
    }

    @Test
    void comparisonsByIdentityAreReported() throws IOException {
        assertEntry(
                assertNamesHold(CopyingBeans.Pile.class),
                "MUSTER-1135 Pile.errorEquals",
                "Give Book equals and hashCode",
                "book::equals");
    }

    @Test
    void theFirstDeploymentReportsEveryCauseOnce() throws IOException {
        List<String> found = deployBoth(Mistakes.class, Mailer.class);
        assertEquals(4, found.size(), () -> String.join("\n", found));
        assertEntry(
                found, "MUSTER-1121 Mistakes.time", "Write Replayable.clock().millis() instead", "currentTimeMillis");
        assertEntry(found, "MUSTER-1129 Mistakes.size", "remove static", "NAMES.size()");
        assertEntry(found, "MUSTER-1201 Mistakes.replace", "The same cause affects Mistakes.upload", "void replace");
        assertEntry(found, "MUSTER-1676 Mailer.send", "static", "void send");
    }

    @Test
    void thePrintedReplacementsGiveTheSameValuesOnAllNodes() {
        assertEquals(List.of(), deployBoth(ForkingBeans.Remedied.class));
        try (Sim sim = Sim.open(1, 3, ForkingBeans.Remedied.class)) {
            List<String> tags =
                    sim.bean(sim.leader(), ForkingBeans.Remedied.class).quietSave(new ForkingBeans.Note()).tags;
            sim.nodes().forEach(sim::crash);
            sim.restartAll();
            sim.leader();
            sim.nodes()
                    .forEach(node -> assertEquals(
                            tags, sim.bean(node, ForkingBeans.Remedied.class).quietTags()));
        }
    }

    @ApplicationScoped
    public static class Offers {
        public record Offer(Instant until) {
            public Offer {
                if (until.isBefore(Instant.now())) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }

        public record Note(Instant at) {
            public Note {
                at = at == null ? Instant.now() : at;
            }
        }

        public record Lease(long until) {
            public Lease {
                if (until < 0 || System.currentTimeMillis() >= until) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }

        public record Birth(Instant at, boolean planned) {
            public Birth {
                if (at.isAfter(Instant.now()) || (planned && at.isBefore(Instant.now()))) {
                    throw new IllegalArgumentException("impossible");
                }
            }
        }

        final Map<Lease, Birth> others = new HashMap<>();

        private final Map<Offer, Note> open = new HashMap<>();

        @Replicated
        public void add(Offer offer, Note note) {
            open.put(offer, note);
        }
    }

    @Test
    void aStoredRecordThatChecksTheSystemClockIsRefusedIfItCertainlyExpires() {
        assertEquals(
                List.of("error 1211 Offer", "error 1211 Lease", "warning 1209 Birth"),
                deployBoth(Offers.class).stream()
                        .map(line -> line.replaceAll("(\\w+) .*MUSTER-(\\d+) .* record (\\w+),.*", "$1 $2 $3"))
                        .toList());
    }
}
