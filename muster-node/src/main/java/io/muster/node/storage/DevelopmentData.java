package io.muster.node.storage;

import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.platform.FileRetries;
import io.muster.spi.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Moves aside the data of a development node if its new build cannot load that data. */
public final class DevelopmentData {
    private static final String ASIDE = "outdated-";

    /** The names of the files to move. Files of other programs and the lock file must stay where they are. */
    private static final Pattern OWN = Pattern.compile("log|snap|kept|blobs-.*\\.mv|(replay|outcomes)--?\\d+"
            + "|(node\\.(id|diary)|(placement|definitions)\\.state|builds|code-outlines|promises)(\\.tmp)?");

    private DevelopmentData() {}

    /**
     * Returns whether a node may discard its data: it uses the development preset, and no other node shares the data.
     */
    @SuppressWarnings("ReferenceEquality") // Storage.STANDARD is a singleton
    public static boolean isExpendable(MusterConfig config, Storage storage) {
        Path directory = config.storage().dataDirectory();
        return config.preset() == Preset.DEVELOPMENT
                && storage == Storage.STANDARD
                && directory != null
                && Files.exists(directory.resolve("node.id"))
                && !config.peers().discovered()
                && config.peers().list().stream()
                        .allMatch(peer -> config.node().id().equals(peer.id()));
    }

    /** Moves Muster's files from an unlocked data directory into a new subdirectory, and returns that subdirectory. */
    public static Path moveAside(Path directory) {
        try (Stream<Path> listed = Files.list(directory)) {
            List<Path> content = listed.filter(
                            each -> OWN.matcher(each.getFileName().toString()).matches())
                    .toList();
            int number = 1;
            while (Files.exists(directory.resolve(ASIDE + number))) {
                number++;
            }
            Path aside = Files.createDirectory(directory.resolve(ASIDE + number));
            for (Path each : content) {
                FileRetries.move(each, aside.resolve(each.getFileName()));
            }
            return aside.toAbsolutePath();
        } catch (IOException e) {
            throw NodeStorage.rejected("muster.data.dir: the data in " + directory
                    + " does not fit this build, and cannot be moved aside (" + e + "). Delete it");
        }
    }
}
