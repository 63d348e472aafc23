package io.muster.cdi.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Reads and writes the ZIP files in the test resources under {@code directories/}. */
final class Archives {
    private Archives() {}

    static void unpack(String archive, Path root) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Archives.class.getResourceAsStream("/directories/" + archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = root.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.write(file, zip.readAllBytes());
            }
        }
    }

    /** Packs a directory with the values that differ between recordings. */
    static void pack(Path root, Properties facts, Path archive) throws IOException {
        try (OutputStream out = Files.newOutputStream(root.resolve(ServicesRecorder.FACTS))) {
            facts.store(out, null);
        }
        pack(root, archive);
    }

    /** Fails if the archive exists, because the data of a release must never be rewritten. */
    static void pack(Path root, Path archive) throws IOException {
        Files.createDirectories(archive.getParent());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive, StandardOpenOption.CREATE_NEW));
                Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(root.relativize(file).toString().replace(File.separatorChar, '/')));
                Files.copy(file, zip);
            }
        }
    }
}
