package io.muster.fuzz;

import io.muster.apply.EnvelopeFuzz;
import io.muster.codec.ArgumentsFuzz;
import io.muster.config.ConfigFuzz;
import io.muster.log.LogFuzz;
import io.muster.snapshot.SnapshotFuzz;
import io.muster.transport.FrameStreamFuzz;
import io.muster.wire.FrameFuzz;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The fuzz targets and their seed inputs. */
@SuppressWarnings("ImmutableEnumChecker") // the functions are references to static methods
public enum Target {
    /** One frame. */
    FRAME(FrameFuzz.class, FrameFuzz::fuzzerTestOneInput, FrameFuzz::seeds),
    /** All bytes of a connection. */
    FRAME_STREAM(FrameStreamFuzz.class, FrameStreamFuzz::fuzzerTestOneInput, FrameStreamFuzz::seeds),
    /** Recovery of the log. */
    LOG(LogFuzz.class, LogFuzz::fuzzerTestOneInput, LogFuzz::seeds),
    /** A file that should be a snapshot, whole or unfinished. */
    SNAPSHOT(SnapshotFuzz.class, SnapshotFuzz::fuzzerTestOneInput, SnapshotFuzz::seeds),
    /** Arguments of commands and results that are exceptions. */
    ARGUMENTS(ArgumentsFuzz.class, ArgumentsFuzz::fuzzerTestOneInput, ArgumentsFuzz::seeds),
    /** Entries of commands and sessions. */
    ENVELOPE(EnvelopeFuzz.class, EnvelopeFuzz::fuzzerTestOneInput, EnvelopeFuzz::seeds),
    /** Configuration. */
    CONFIG(ConfigFuzz.class, ConfigFuzz::fuzzerTestOneInput, ConfigFuzz::seeds);

    private final Class<?> type;
    private final Consumer<byte[]> attack;
    private final Supplier<Map<String, byte[]>> seeds;

    Target(Class<?> type, Consumer<byte[]> attack, Supplier<Map<String, byte[]>> seeds) {
        this.type = type;
        this.attack = attack;
        this.seeds = seeds;
    }

    /** Returns the class whose {@code fuzzerTestOneInput} Jazzer calls. */
    Class<?> type() {
        return type;
    }

    /** Runs the target with one input. */
    void attack(byte[] input) {
        attack.accept(input);
    }

    /** Returns valid inputs by name, which the current code generates. */
    Map<String, byte[]> seeds() {
        return seeds.get();
    }

    /** Returns the directory of all corpora. */
    static Path root() {
        return Path.of("src", "test", "resources", "fuzz");
    }

    /** Inputs that a fuzzer has found, and those that once showed a bug. */
    Path directory() {
        return root().resolve(type.getSimpleName());
    }

    /** Returns the stored inputs by file name. */
    Map<String, byte[]> corpus() {
        Map<String, byte[]> corpus = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory())) {
            for (Path file : files.toList()) {
                corpus.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("corpus of " + this, e);
        }
        return corpus;
    }
}
