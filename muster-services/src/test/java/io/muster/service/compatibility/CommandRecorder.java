package io.muster.service.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Writes a file that {@link GoldenCommandsTest} reads. Run it with the classes of a release. */
public final class CommandRecorder {
    private CommandRecorder() {}

    /** Creates the file that the argument names. */
    public static void main(String[] arguments) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("# Written by CommandRecorder; never edit it. Columns: type, level (0 for a reply), value, bytes.");
        StoredType.all().forEach((name, type) -> {
            for (Object value : type.samples()) {
                String bytes = HexFormat.of().formatHex(type.codec().encode(value));
                lines.add(name + "\t" + type.level().applyAsInt(value) + "\t" + Samples.describe(value) + "\t" + bytes);
            }
        });
        Files.write(Path.of(arguments[0]), lines, StandardOpenOption.CREATE_NEW);
    }
}
