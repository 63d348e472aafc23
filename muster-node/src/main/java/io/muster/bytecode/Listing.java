package io.muster.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * The names and CRC-32 values of the files in one jar or directory that {@code ContentRules} counts. The listing of a
 * Muster library is empty.
 */
final class Listing {
    static final String SERVICES = "META-INF/services/";

    /** The file that marks a data directory. */
    static final String NODE_ID = "node.id";

    private final Map<String, Long> files = new HashMap<>();
    private final Map<String, Listing> nested = new TreeMap<>();
    private boolean writtenAtRunTime;

    private Listing() {}

    /** Lists a jar or a directory. */
    static Listing of(Path location) throws IOException {
        Listing listing = new Listing();
        if (Files.isDirectory(location)) {
            listing.readDirectory(location);
        } else if (ContentRules.counts(String.valueOf(location.getFileName()))) {
            listing.readJar(location);
        }
        return listing.withoutMuster();
    }

    /** Returns the CRC-32 of the rest of a stream. */
    static long crc(InputStream content) throws IOException {
        CRC32 crc = new CRC32();
        new CheckedInputStream(content, crc).transferTo(OutputStream.nullOutputStream());
        return crc.getValue();
    }

    /** Returns the files, without nested jars. */
    Map<String, Long> files() {
        return files;
    }

    /** Returns the listings of the nested jars, in the order of their names. */
    List<Listing> nested() {
        return List.copyOf(nested.values());
    }

    /** Returns whether the directory receives files at run time. Only its classes and services are listed then. */
    boolean isWrittenAtRunTime() {
        return writtenAtRunTime;
    }

    private Listing withoutMuster() {
        return ContentRules.isMuster(files.keySet()) ? new Listing() : this;
    }

    private void readJar(Path location) throws IOException {
        try (ZipFile jar = new ZipFile(location.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String name = ContentRules.withoutClassesPrefix(entry.getName());
                if (!ContentRules.counts(name)) {
                    continue;
                }
                if (name.endsWith(".jar")) {
                    readNestedJar(name, jar.getInputStream(entry));
                } else {
                    files.put(name, entry.getCrc());
                }
            }
        }
    }

    /** The CRC of a nested jar covers timestamps, so its entries are read instead. Closes the stream. */
    private void readNestedJar(String name, InputStream content) throws IOException {
        Listing listing = new Listing();
        try (ZipInputStream jar = new ZipInputStream(content)) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                jar.closeEntry();
                if (ContentRules.counts(entry.getName())) {
                    listing.files.put(entry.getName(), entry.getCrc());
                }
            }
        }
        nested.put(name, listing.withoutMuster());
    }

    private void readDirectory(Path root) throws IOException {
        writtenAtRunTime = Path.of("").toRealPath().startsWith(root);
        // Do not walk the file system's root. An empty class path entry means the working directory, which in a
        // container is often the root.
        for (Path file : root.getParent() == null ? List.<Path>of() : walk(root)) {
            String name = ContentRules.withoutClassesPrefix(root.relativize(file)
                    .toString()
                    .replace(root.getFileSystem().getSeparator(), "/"));
            if (!ContentRules.counts(name)
                    || (writtenAtRunTime && !name.endsWith(".class") && !name.startsWith(SERVICES))) {
                continue;
            }
            try (InputStream content = Files.newInputStream(file)) {
                if (name.endsWith(".jar")) {
                    readNestedJar(name, content);
                } else {
                    files.put(name, crc(content));
                }
            }
        }
    }

    /** Returns the regular files outside hidden directories and data directories. */
    private List<Path> walk(Path root) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(
                root, EnumSet.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                        boolean data = Files.exists(directory.resolve(NODE_ID));
                        writtenAtRunTime |= data;
                        boolean skip =
                                data || String.valueOf(directory.getFileName()).startsWith(".");
                        return skip && !directory.equals(root)
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile()) {
                            found.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure) {
                        // The class loader cannot read this file either.
                        return FileVisitResult.CONTINUE;
                    }
                });
        return found;
    }
}
