package io.muster.cli;

import io.muster.Backup;
import io.muster.DataDirectory;
import io.muster.json.Json;
import io.muster.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs for the data directory of a stopped node. */
@Command
class OfflineVerbs extends CommonOptions {
    OfflineVerbs(Map<String, String> environment, PrintWriter out, PrintWriter err) {
        super(environment, out, err);
    }

    /** The arguments that name a data directory. */
    static final class Data {
        @Parameters(index = "0", paramLabel = "DIRECTORY", description = "The node's muster.data.dir.")
        Path path = Path.of("");

        @Option(names = "--storage", paramLabel = "CLASS", description = "A custom storage on the class path.")
        String storage = "";

        DataDirectory open() {
            try {
                return storage.isEmpty()
                        ? DataDirectory.at(path)
                        : DataDirectory.at(
                                path,
                                Class.forName(storage)
                                        .asSubclass(Storage.class)
                                        .getConstructor()
                                        .newInstance());
            } catch (ReflectiveOperationException | ClassCastException e) {
                throw new IllegalArgumentException(
                        "cannot create the storage (" + e
                                + "): run java -cp 'muster-cli.jar:lib/*' io.muster.cli.MusterCli",
                        e);
            }
        }
    }

    /** The option that proves that an encrypted backup can be decrypted. */
    static final class Keys {
        @Option(names = "--key-file", paramLabel = "FILE", description = "Checks that a key here decrypts the backup.")
        @Nullable
        Path file;

        Backup verify(InputStream in) {
            return file == null ? Backup.verify(in) : Backup.verify(in, file);
        }
    }

    private void noteEncryption(Backup backup, Keys keys) {
        if (backup.encrypted()) {
            output.note("a node restores this backup only with its key in muster.backup.key-file"
                    + (keys.file == null ? "; pass --key-file to check that you have the key" : ""));
        }
    }

    @Command(
            name = "verify",
            description = "Offline: checks a data directory or a backup file; exits with 5 if it is damaged.")
    int verify(@Mixin Data data, @Mixin Keys keys) throws IOException {
        if (Files.isRegularFile(data.path)) {
            try (InputStream in = Files.newInputStream(data.path)) {
                Backup backup = output.during("verifying", () -> keys.verify(in));
                noteEncryption(backup, keys);
                output.result(backup, "intact " + backup);
                return 0;
            }
        }
        List<DataDirectory.Finding> findings = output.during("verifying", data.open()::verify);
        output.either(findings, () -> {
            findings.forEach(finding -> output.done(finding.toString()));
            output.done(findings.size() + (findings.size() == 1 ? " finding" : " findings"));
        });
        return findings.stream().allMatch(finding -> finding.meaning() == DataDirectory.Meaning.HARMLESS)
                ? 0
                : MusterCli.UNHEALTHY;
    }

    @Command(name = "repair", description = "Offline: moves damaged data away, so that the node resynchronizes.")
    void repair(@Mixin Data data) {
        DataDirectory.Repair repair = output.during("repairing", data.open()::repair);
        output.result(repair, repair.toString());
    }

    @Command(
            name = "unsafe-new-cluster",
            description = "Offline: makes a new cluster of one survivor. It may lose acknowledged writes.")
    void unsafeNewCluster(
            @Mixin Data data,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "CONFIRMATION",
                            defaultValue = "",
                            description = "\"<node id> goes on alone\"")
                    String confirmation) {
        DataDirectory.NewCluster cluster =
                output.during("checking the data", () -> data.open().unsafeNewCluster(confirmation));
        output.result(cluster, cluster.toString());
    }

    @Command(
            name = "restore",
            description = "Offline: places a backup in the empty data directory of a node of a new cluster.")
    void restore(
            @Parameters(paramLabel = "FILE") Path file,
            @Parameters(paramLabel = "DIRECTORY") Path directory,
            @Mixin Keys keys)
            throws IOException {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException(
                    file + " is a directory: give the backup file first, then the data directory");
        }
        if (keys.file != null) {
            try (InputStream in = Files.newInputStream(file)) {
                output.during("verifying", () -> keys.verify(in));
            }
        }
        try (InputStream in = Files.newInputStream(file)) {
            Backup backup =
                    output.during("restoring", () -> DataDirectory.at(directory).restore(in));
            noteEncryption(backup, keys);
            output.note("the restored cluster starts with its work paused. Then run 'muster resume'");
            output.result(
                    backup, "restored " + backup + ". Restore it on the other nodes too, then start them in any order");
        }
    }

    @Command(
            name = "log",
            description = "Offline: prints each log record as a line of JSON, with its commands decoded.")
    void log(
            @Mixin Data data,
            @Option(names = "--group", paramLabel = "NUMBER", description = "Only this group; the default group is 1.")
                    @Nullable
                    Integer group,
            @Option(names = "--from", paramLabel = "INDEX", description = "Only records from this index on.")
                    long from) {
        data.open().dumpPayloads((entry, payload) -> {
            if (entry.index() >= from && (group == null || group == entry.group())) {
                Map<String, @Nullable Object> line = Json.fields(entry);
                if (entry.kind().equals("COMMAND") && payload.hasRemaining()) {
                    CommandDecoder.describe(payload, line);
                }
                output.result(line, Json.write(line));
            }
        });
    }
}
