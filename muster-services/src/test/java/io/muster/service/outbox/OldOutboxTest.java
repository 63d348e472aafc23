package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.compatibility.ReleasedTables;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Relays the rows that a release left in {@code muster_outbox}. They name the types of {@link OutboxFixture}. */
@Tag("slow")
class OldOutboxTest extends OutboxFixture {
    @BeforeEach
    void start() throws SQLException {
        open();
    }

    @ParameterizedTest
    @ValueSource(strings = {"674c547d", "4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3"})
    void everyKindOfRowIsRelayedWithItsContext(String release) throws IOException, SQLException {
        execute("drop table if exists muster_outbox");
        ReleasedTables.load(connection, release, "outbox");
        connection.commit();
        // The rows are due 16 s after the start of a simulation.
        pass(30);
        assertEquals(WorkflowState.COMPLETED, workflow("old").describe().state());
        assertTrue(workflow("old").details().result().contains("old first"));
        assertEquals(List.of("old@acme"), mails);
        assertEquals(List.of("old@acme"), told);
        assertEquals(List.of("old"), published("t"));

        assertEquals(
                List.of("signal"), dead().stream().map(OutboxDeadLetter::kind).toList());
        services().workflows().start(Collect.class, "absent", "late");
        assertTrue(services().outbox().retry(dead().getFirst().id()));
        pass(10);
        assertEquals(WorkflowState.COMPLETED, workflow("absent").describe().state());
        assertEquals(0, rows());
    }

    @Test
    @EnabledIfSystemProperty(named = ReleasedTables.RECORD, matches = ".+")
    void record() throws IOException, SQLException {
        ConnectionOutbox refused = writer();
        refused.signal(workflow("absent"), "item", "end");
        refused.commit();
        for (int seconds = 0; seconds < 3_600 && dead().isEmpty(); seconds += 10) {
            pass(10);
        }
        assertEquals(1, dead().size());
        tenant.set("@acme");
        writeEveryKind(writer(), "old");
        // Only the commit of the writer would relay the rows at once.
        connection.commit();
        assertEquals(7, rows());
        ReleasedTables.record(connection, "outbox");
    }
}
