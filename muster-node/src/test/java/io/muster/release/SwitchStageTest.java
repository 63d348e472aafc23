package io.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.type.FieldKeeping;
import io.muster.raft.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the ledger against the table of stages in the package comment. */
class SwitchStageTest {
    private static final String COMMENT = "muster-node/src/main/java/io/muster/release/package-info.java";

    private ReleaseLedger ledger = ReleaseLedger.EMPTY;
    private long index;

    private static List<String> row(String name) throws IOException {
        return Files.readAllLines(Path.of("..", COMMENT)).stream()
                .filter(line -> line.startsWith(" * " + name + "  "))
                .map(line -> List.of(line.substring(3).split(" +", -1)))
                .findFirst()
                .orElseThrow();
    }

    private static String pathTo(SwitchStage stage) {
        return switch (stage) {
            case NONE -> "Abort";
            case UNOPENED -> "Seal Abort";
            case ACTIVE -> "Seal Chunk Open";
            case PREPARING -> pathTo(SwitchStage.ACTIVE) + " Prepare";
            case PREPARED -> pathTo(SwitchStage.PREPARING) + " Chunk";
            case SEALED -> pathTo(SwitchStage.PREPARED) + " Seal";
            case HAS_FIRST -> pathTo(SwitchStage.SEALED) + " First";
            case HAS_BASE -> pathTo(SwitchStage.SEALED) + " Chunk";
            case HAS_BOTH -> pathTo(SwitchStage.HAS_BASE) + " First";
        };
    }

    /** Returns the entries of a column. With an offset other than 0, they name another switch. */
    private List<ReleaseEntry> entries(String column, long offset) {
        long target = ledger.active() + 1;
        long begun = offset
                + (ledger.pending() != null
                        ? ledger.pending().seal()
                        : ledger.preparation() != null ? ledger.preparation().index() : index);
        Payload bytes = Payload.wrap(new byte[1]);
        return switch (column) {
            case "Prepare" ->
                List.of(new ReleaseEntry.Prepare(ledger.resolved() + offset, target, 1, FieldKeeping.NONE));
            case "Seal" -> List.of(new ReleaseEntry.Seal(ledger.resolved() + offset, target, 1, FieldKeeping.NONE));
            case "Chunk" -> List.of(new ReleaseEntry.Chunk(begun, 1, index, 0, 1, bytes));
            case "First" -> List.of(new ReleaseEntry.Chunk(-begun, 1, index, 0, 1, bytes));
            case "Report" -> List.of(new ReleaseEntry.Report(begun, 1, 1));
            case "Open" -> List.of(new ReleaseEntry.Open(begun));
            case "Abort" -> List.of(new ReleaseEntry.Abort(begun, "why"));
            default ->
                List.of(
                        new ReleaseEntry.Announce(1, 1, target, ""),
                        new ReleaseEntry.Approve(target),
                        new ReleaseEntry.AcceptLoss(target));
        };
    }

    private static String content(ReleaseLedger of) {
        Packer out = new Packer();
        of.write(out);
        return Arrays.toString(out.toByteArray()) + of.pending() + of.preparation();
    }

    private String cell(ReleaseEntry entry) {
        ReleaseLedger next = ledger.after(entry, index + 1, 0, 0);
        if (next.stage() != ledger.stage()) {
            return next.stage().name();
        }
        return content(next).equals(content(ledger)) ? "-" : "=";
    }

    @ParameterizedTest
    @EnumSource(SwitchStage.class)
    void everyEntryHasTheDocumentedEffect(SwitchStage stage) throws IOException {
        for (String step : pathTo(stage).split(" ", -1)) {
            ledger = ledger.after(entries(step, 0).getFirst(), ++index, 0, 0);
        }
        assertEquals(stage, ledger.stage());

        List<String> columns = row("Stage");
        List<String> cells = row(stage.name());
        Set<Class<?>> kinds = new HashSet<>();
        for (int i = 1; i < columns.size(); i++) {
            for (ReleaseEntry entry : entries(columns.get(i), 0)) {
                assertEquals(cells.get(i), cell(entry), entry::toString);
                kinds.add(entry.getClass());
            }
            if (!columns.get(i).equals("Others")) {
                assertEquals("-", cell(entries(columns.get(i), 100).getFirst()), columns.get(i));
            }
        }
        assertEquals(Set.of(ReleaseEntry.class.getPermittedSubclasses()), kinds);
    }
}
