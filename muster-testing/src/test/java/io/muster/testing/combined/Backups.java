package io.muster.testing.combined;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Takes backups, each of which counts as a linearizable read, and restores the last one on all machines. */
final class Backups implements AutoCloseable {
    private final CombinedRun run;
    private final List<Path> files = new ArrayList<>();
    private byte[] backup;
    private Position state;

    Backups(CombinedRun run) {
        this.run = run;
    }

    void take(String id) {
        int least = run.history.length();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        run.coverage.observe(Mechanism.BACKUP);
        var _ = run.cluster.command(id, "backup", admin -> admin.backup(out, Duration.ofSeconds(5)), failure -> {
            run.coverage.observe(Mechanism.BACKUP);
            if (failure == null) {
                backup = out.toByteArray();
                state = Ledger.stateIn(backup).orElse(Position.START);
                run.history.onAnswer("a backup on " + id, state, least);
                run.coverage.count("backups");
            }
        });
    }

    boolean canRestore() {
        return backup != null;
    }

    /** Drops the backup of a cluster that is being replaced. */
    void forget() {
        backup = null;
    }

    /** Replaces the cluster with one whose machines are all down, and restore the last backup when they start. */
    void restore() {
        try {
            files.add(Files.createTempFile("muster", ".backup"));
            Files.write(files.getLast(), backup);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        backup = null;
        run.cluster.restore(files.getLast(), state);
        run.history.rewind(state.length());
        run.drifts.onAgreement(state.drift());
        run.writeFaults.onRestore();
        run.callers.onRestore();
        run.rollout.reset(run.rollout.target());
        run.coverage.observe(Mechanism.RESTORE);
        run.coverage.count("restores");
    }

    @Override
    public void close() {
        try {
            for (Path file : files) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
