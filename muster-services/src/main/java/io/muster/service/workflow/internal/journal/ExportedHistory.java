package io.muster.service.workflow.internal.journal;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.util.Base64;
import java.util.Objects;

/** The journal of an execution as text, which a test replays with other code. */
record ExportedHistory(RunKey key, JournalTables.Copy copy) {
    private static final String HEADER = "muster-history 1";
    private static final TypeCodec<ExportedHistory> CODEC = ServiceCodecs.of(ExportedHistory.class);

    /** Returns the exportable history of a run, or throws if its input or its journal is no longer kept. */
    static ExportedHistory of(RunKey key, JournalTables.Copy copy) {
        Execution run = copy.execution();
        if (run.runInput() == null || (run.length() > 0 && copy.slots().isEmpty())) {
            throw Refusals.unfit(key.type(), key.key(), "no longer has its input or its journal: export another one");
        }
        return new ExportedHistory(key, new JournalTables.Copy(run, copy.slots(), null));
    }

    String text() {
        return HEADER + "\n" + Base64.getMimeEncoder(100, new byte[] {'\n'}).encodeToString(CODEC.encode(this)) + "\n";
    }

    /** Reads a text, whose line ends may have been changed. */
    static ExportedHistory parse(String text) {
        String stripped = text.replace("\uFEFF", "").strip();
        try {
            if (stripped.startsWith(HEADER)) {
                return Objects.requireNonNull(
                        CODEC.decode(Base64.getMimeDecoder().decode(stripped.substring(HEADER.length()))));
            }
        } catch (MalformedValueException | IllegalArgumentException e) {
            throw new IllegalArgumentException("the exported history is damaged or truncated: export it again", e);
        }
        throw new IllegalArgumentException("'" + Names.shown(stripped, 40)
                + "' is not an exported history, which begins with '" + HEADER + "': pass the text of export()");
    }
}
