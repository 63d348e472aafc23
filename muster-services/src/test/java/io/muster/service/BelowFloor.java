package io.muster.service;

import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * States of a shard below its floor, which this build cannot write. Release 465c704d has written them in the simulator,
 * while an absent member held the shard at the level in the file's name.
 */
public final class BelowFloor {
    private static final Path DIRECTORY = Path.of("../muster-services/src/test/resources/below-floor");

    private BelowFloor() {}

    /** Returns the backup of a cluster with such a shard. */
    public static Path backup(String name) {
        return DIRECTORY.resolve(name + ".backup");
    }

    /** Makes the handler of a shard begin with a state, and returns it. */
    public static CommandHandler loaded(CommandHandler shard, String name) {
        try (InputStream in = Files.newInputStream(DIRECTORY.resolve(name + ".shard"))) {
            shard.load(in);
            return shard;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the effect and the idempotency key of each activity that had run before the recording. */
    public static List<String[]> effects(String name) {
        try {
            return Files.readAllLines(DIRECTORY.resolve(name + ".effects")).stream()
                    .map(line -> line.split("\t"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
