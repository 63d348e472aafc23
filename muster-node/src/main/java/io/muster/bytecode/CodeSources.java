package io.muster.bytecode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Identifies the build of a class by the class files of its jar or directory. Names of files and dates do not count.
 */
public final class CodeSources {

    /** Caches the hashes by loader and URL, as a development mode loads changed classes from the same location. */
    private static final Map<ClassLoader, Map<String, Long>> KNOWN = Collections.synchronizedMap(new WeakHashMap<>());

    private CodeSources() {}

    /** Returns the hash of all class files in the jar or directory of a class, or 0 for a class of the JDK. */
    public static long hash(Class<?> type) {
        if (type.getClassLoader() == null) {
            return 0;
        }
        Map<String, Long> ofLoader = KNOWN.computeIfAbsent(type.getClassLoader(), _ -> new ConcurrentHashMap<>());
        String location = ClassPath.codeSource(type);
        Long known = ofLoader.get(location);
        if (known != null) {
            return known;
        }
        if (!location.startsWith("file:")) {
            return ofClassFile(type);
        }
        try {
            Path path = Path.of(new URI(location));
            long hash = (Files.isDirectory(path) ? ofDirectory(path) : ofJar(path)) | 1;
            ofLoader.put(location, hash);
            return hash;
        } catch (IOException | UncheckedIOException | URISyntaxException | IllegalArgumentException unreadable) {
            return ofClassFile(type);
        }
    }

    private static long ofJar(Path path) throws IOException {
        try (ZipFile jar = new ZipFile(path.toFile())) {
            return jar.stream()
                    .filter(entry -> entry.getName().endsWith(".class"))
                    .filter(entry -> !MusterFiles.contains(entry.getName(), name -> jar.getEntry(name) != null))
                    .mapToLong(ZipEntry::getCrc)
                    .map(CodeSources::spread)
                    .sum();
        }
    }

    private static long ofDirectory(Path path) throws IOException {
        long sum = 0;
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                sum += of(Files.readAllBytes(file));
            }
        }
        return sum;
    }

    /** Returns the hash of one class file, or 1 if it cannot be read. */
    public static long ofClassFile(Class<?> type) {
        try {
            byte[] file = Classes.bytes(type);
            return file == null ? 1 : of(file) | 1;
        } catch (IOException unreadable) {
            return 1;
        }
    }

    private static long of(byte[] classFile) {
        CRC32 crc = new CRC32();
        crc.update(classFile);
        return spread(crc.getValue());
    }

    private static long spread(long crc) {
        long mixed = crc * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }
}
