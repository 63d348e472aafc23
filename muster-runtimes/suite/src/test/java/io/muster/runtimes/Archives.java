package io.muster.runtimes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.UUID;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Packs an application again, as another run of its build would. */
final class Archives {
    private Archives() {}

    /** Copies a jar or war with new timestamps and build metadata, and with a resource that no class names. */
    static Path rebuild(Path archive, Path target, String resource) throws IOException {
        String classes = archive.toString().endsWith(".war") ? "WEB-INF/classes/" : "";
        try (ZipFile in = new ZipFile(archive.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                out.putNextEntry(new ZipEntry(entry.getName()));
                if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
                    Manifest manifest = new Manifest(in.getInputStream(entry));
                    manifest.getMainAttributes()
                            .putValue("Build-Id", UUID.randomUUID().toString());
                    manifest.write(out);
                } else {
                    in.getInputStream(entry).transferTo(out);
                }
            }
            out.putNextEntry(new ZipEntry(classes + "git.properties"));
            out.write(("git.build.time=" + Instant.now()).getBytes(StandardCharsets.UTF_8));
            out.putNextEntry(new ZipEntry(classes + "io/muster/runtimes/application-rates.properties"));
            out.write(resource.getBytes(StandardCharsets.UTF_8));
        }
        return target;
    }
}
