package io.muster.bytecode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Identifies the build of a class by the class files of its jar or directory. Names of files and dates do not count.
 */
public final class CodeSources {

    /** Caches the hashes by protection domain, as a development mode loads changed classes from the same location. */
    private static final Map<Object, Long> KNOWN = Collections.synchronizedMap(new WeakHashMap<>());

    private CodeSources() {}

    /** Returns the hash of all class files in the jar or directory of a class, or 0 for a class of the JDK. */
    public static long hash(Class<?> type) {
        if (type.getClassLoader() == null) {
            return 0;
        }
        Long known = KNOWN.get(type.getProtectionDomain());
        if (known != null) {
            return known;
        }
        CodeSource source = type.getProtectionDomain().getCodeSource();
        URL location = source == null ? null : source.getLocation();
        if (location == null || !location.getProtocol().equals("file")) {
            return ofClassFile(type);
        }
        try {
            Path path = Path.of(location.toURI());
            long hash = (Files.isDirectory(path) ? ofDirectory(path) : ofJar(path)) | 1;
            KNOWN.put(type.getProtectionDomain(), hash);
            return hash;
        } catch (IOException | UncheckedIOException | URISyntaxException | IllegalArgumentException unreadable) {
            return ofClassFile(type);
        }
    }

    private static long ofJar(Path path) throws IOException {
        try (ZipFile jar = new ZipFile(path.toFile())) {
            return jar.stream()
                    .filter(entry -> entry.getName().endsWith(".class"))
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

    private static long ofClassFile(Class<?> type) {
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
