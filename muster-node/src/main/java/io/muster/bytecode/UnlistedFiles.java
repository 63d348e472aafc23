package io.muster.bytecode;

import io.muster.bytecode.LoaderScan.Location;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Hashes the classes that some root classes reach outside the listed locations, and the unlisted resources that those
 * classes name. The result is a part of {@link ApplicationContent#formerHash}, so it must not change.
 */
final class UnlistedFiles {
    private final List<Class<?>> roots;
    private final Map<Path, Location> listed;
    private final Map<String, Long> hashes = new HashMap<>();

    UnlistedFiles(List<Class<?>> roots, Map<Path, Location> listed) {
        this.roots = roots;
        this.listed = listed;
    }

    /** Returns the hashes by file name. */
    Map<String, Long> find() {
        Set<Class<?>> seen = new HashSet<>(roots);
        for (ArrayDeque<Class<?>> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
            Class<?> type = queue.remove();
            boolean own = roots.stream().anyMatch(root -> Classes.sameDeclaredSource(root, type));
            if (Classes.isOfJdk(type)
                    || Classes.isOfMuster(type)
                    || (type.getName().startsWith("io.muster.") && !own)) {
                continue;
            }
            Location location = listed.get(ClassPath.path(ClassPath.declaredSource(type)));
            ClassFile file = location == null || location.writtenAtRunTime || own
                    ? ClassFile.find(type).orElse(null)
                    : null;
            if (file == null) {
                continue;
            }
            if (location == null) {
                hashes.put(ClassPath.fileName(type), Hashes.of(ClassPath.fileName(type), file.checksum()));
            }
            file.strings().forEach(text -> resourceNames(type, text).forEach(name -> addResource(type, name)));
            for (String reference : file.references()) {
                Classes.load(reference, type).filter(seen::add).ifPresent(queue::add);
            }
        }
        return hashes;
    }

    /** Returns the resources that a text in a class can name, absolutely or relative to the class's package. */
    static List<String> resourceNames(Class<?> user, String text) {
        return text.startsWith("/")
                ? List.of(text.substring(1))
                : List.of(text, user.getPackageName().replace('.', '/') + "/" + text);
    }

    /** Opens a resource. A cached connection would keep its jar open, and return old content after a redeployment. */
    static InputStream open(URL url) throws IOException {
        URLConnection connection = url.openConnection();
        connection.setUseCaches(false);
        return connection.getInputStream();
    }

    private void addResource(Class<?> user, String name) {
        try {
            URL url = FormerRules.counts(name) ? user.getClassLoader().getResource(name) : null;
            if (url != null && isUnlisted(url, listed)) {
                try (InputStream content = open(url)) {
                    hashes.put(name, Hashes.of(name, Listing.crc(content)));
                }
            }
        } catch (IOException | IllegalArgumentException notResource) {
            // Most strings are not names of resources.
        }
    }

    /** Returns whether a URL names a file that is not listed, and is neither in the JDK nor in a data directory. */
    static boolean isUnlisted(URL url, Map<Path, Location> listed) {
        Path file = ClassPath.path(url.toString());
        if (file != null && (Files.isDirectory(file) || file.endsWith(Listing.NODE_ID))) {
            return false;
        }
        for (Path path = file; path != null; path = path.getParent()) {
            Location location = listed.get(path);
            if (location != null) {
                return location.writtenAtRunTime;
            } else if (Files.exists(path.resolve(Listing.NODE_ID))) {
                return false;
            }
        }
        return !url.getProtocol().equals("jrt");
    }
}
