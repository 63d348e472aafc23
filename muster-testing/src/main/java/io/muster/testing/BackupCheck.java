package io.muster.testing;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.backup.format.BackupKeys;
import io.muster.node.storage.GroupIds;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import io.muster.testing.host.Beans;
import io.muster.testing.host.IdleApplication;
import io.muster.testing.host.SnapshotTrial;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a build against a backup of production before it is deployed. The check loads the state of each group, runs
 * the migrations that are due, and replays the open executions of workflows and jobs.
 *
 * <pre>{@code
 * BackupCheck.of(Path.of("production.backup")).run().assertPassed();
 * }</pre>
 *
 * <p>The application starts as under {@link MusterTest}, with the same needs for the class path, but on a node that
 * never has a leader. No activity, job, entity, consumer, singleton, schedule or outbox relay runs, and no observer
 * method of the application. Beans that a migration or a workflow needs are created as usual. The check writes no file.
 *
 * <p>This class is not thread-safe.
 */
public final class BackupCheck {
    private final Path file;
    private final Map<String, String> config = new TreeMap<>();
    private List<Class<?>> beans = List.of();
    private @Nullable Path keyFile;

    private BackupCheck(Path file) {
        this.file = Objects.requireNonNull(file, "backup");
    }

    /**
     * Prepares a check.
     *
     * @param backup the backup file
     * @return a check of the beans that the container discovers
     */
    public static BackupCheck of(Path backup) {
        return new BackupCheck(backup);
    }

    /**
     * Sets the keys of an encrypted backup.
     *
     * @param keys a file like that of {@code muster.backup.key-file}
     * @return this check
     */
    public BackupCheck keyFile(Path keys) {
        this.keyFile = Objects.requireNonNull(keys, "keys");
        return this;
    }

    /**
     * Sets the bean classes of the application, instead of discovering them.
     *
     * @param classes the classes
     * @return this check
     */
    public BackupCheck beans(Class<?>... classes) {
        this.beans = List.of(classes);
        return this;
    }

    /**
     * Adds to the application's configuration. The services and the number of shards follow from the backup.
     *
     * @param name the key
     * @param value its value
     * @return this check
     */
    public BackupCheck config(String name, String value) {
        config.put(name, Objects.requireNonNull(value, "value"));
        return this;
    }

    /**
     * Runs the check. An application that does not start throws the exception of its container.
     *
     * @return what was found; call {@link BackupReport#assertPassed} to fail a test
     * @throws io.muster.BackupException if the backup is damaged, or no key decrypts it
     * @throws UncheckedIOException if the file cannot be opened
     */
    public BackupReport run() {
        BackupKeys keys = keyFile == null ? BackupKeys.NONE : BackupKeys.read(keyFile);
        Backup backup = read(in -> verify(in, keys));
        BackupFindings findings = new BackupFindings();
        try (IdleApplication application = IdleApplication.start(Beans.named(beans), config, backup)) {
            read(in -> {
                BackupFormat.forEachSnapshot(
                        in, keys, (part, snapshot) -> load(part, snapshot, application.handler(part.name()), findings));
                return backup;
            });
            application.openWork().replay(findings);
        }
        return findings.report(backup);
    }

    private Backup verify(InputStream in, BackupKeys keys) {
        try {
            return BackupFormat.verify(in, keys);
        } catch (BackupException e) {
            // The only refusal is for a missing key. Its message names a configuration key, which has no effect here.
            throw keyFile == null && e.reason() == BackupException.Reason.REFUSED
                    ? new BackupException(e.reason(), file + " is encrypted: call keyFile(..) with its key", e)
                    : e;
        }
    }

    private Backup read(Function<InputStream, Backup> reader) {
        try (InputStream in = Files.newInputStream(file)) {
            return reader.apply(in);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read the backup " + file.toAbsolutePath() + ": download one with 'muster backup'", e);
        }
    }

    private static void load(
            Backup.Part part, List<Payload> snapshot, @Nullable CommandHandler handler, BackupFindings findings) {
        String group = "group '" + part.name() + "'";
        if (handler != null) {
            SnapshotTrial trial = SnapshotTrial.run(part.name(), handler, snapshot);
            if (trial.problem() != null) {
                findings.problem(group + " cannot be taken over: " + trial.problem());
            }
            if (trial.unprotected()) {
                findings.warning(group + " has no active release, so its writes must not change, which this check"
                        + " cannot see. Turn releases on first");
            }
        } else if (part.id() < 0) {
            findings.warning(group + " was created at run time, and is not checked");
        } else if (!part.name().equals(GroupIds.CATALOG_NAME) && holdsState(part, snapshot)) {
            findings.problem(group + " is not in this build, so its state would be abandoned. Keep its beans");
        }
    }

    /** An application without replicated beans has a default group all the same. */
    private static boolean holdsState(Backup.Part part, List<Payload> snapshot) {
        return SnapshotTrial.run(part.name(), CommandHandler.NONE, snapshot).problem() != null;
    }
}
