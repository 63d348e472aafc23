package io.muster.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the name and the content of every file on the class path and the module path of an application. The JDK,
 * Muster, configuration and build metadata do not count. Neither do paths, jar names and timestamps. This class is
 * immutable.
 *
 * <p>A directory that contains the working directory or a data directory may gain files at run time. In it, only the
 * classes and service files count, and the resources that reachable classes name in string constants. A data directory
 * is recognized by its file {@code node.id}, so that file must exist before the first call. In a location that cannot
 * be listed, only the reachable classes and the resources that they name count.
 */
public final class ApplicationContent {
    /**
     * Caches the scans by class loader, because a development mode loads changed classes from the same location. The
     * values do not refer to the loader, so it can be collected.
     */
    private static final Map<ClassLoader, Map<Set<String>, Scan>> SCANS = new WeakHashMap<>();

    private final List<Class<?>> roots;
    private final Map<Path, Sums> listed = new HashMap<>();
    private final Set<Path> ownLocations = new HashSet<>();
    private final Map<String, Long> unlistedOwnFiles = new HashMap<>();
    private boolean partial;
    private long ownClasses;
    private long others;

    /** The hashes of the classes and of the other files of one location. */
    private record Sums(long classes, long others, boolean writtenAtRunTime) {}

    /** The hashes of a class loader's locations. {@code partial} is true if some of their files are not listed. */
    private record Scan(Map<Path, Sums> listed, boolean partial) {}

    private ApplicationContent(List<Class<?>> roots) {
        this.roots = List.copyOf(roots);
        for (Class<?> root : roots) {
            if (!Classes.isOfJdk(root)) {
                Scan scan = scanOf(root.getClassLoader());
                scan.listed().forEach(listed::putIfAbsent);
                Path location = ClassPath.path(ClassPath.codeSource(root));
                partial |= scan.partial() || location == null;
                if (location != null) {
                    ownLocations.add(location);
                }
            }
        }
        listed.forEach((location, sums) -> {
            ownClasses += ownLocations.contains(location) ? sums.classes() : 0;
            others += sums.others() + (ownLocations.contains(location) ? 0 : sums.classes());
        });
        if (partial) {
            addReachedFiles();
        }
    }

    /**
     * Returns the content of the application that some classes belong to. The files of a class loader are read once.
     *
     * @param roots the classes of the replicated beans, or the class of a state machine
     */
    public static ApplicationContent of(List<Class<?>> roots) {
        return new ApplicationContent(roots);
    }

    /** Returns the hash of the application's content, with all its bits well mixed. */
    public long hash() {
        return Hashes.of("", ownClasses + others);
    }

    /** Returns the name of the first root class without a readable class file, or null if there is none. */
    public @Nullable String unreadable() {
        return roots.stream()
                .filter(root -> ClassFile.find(root).isEmpty())
                .map(Class::getName)
                .findFirst()
                .orElse(null);
    }

    /** Returns the hash without the classes in the jars or directories that contain the root classes. */
    long hashWithoutOwnClasses() {
        return others;
    }

    /** Lists the jars or directories of the root classes again, and returns their files' names and checksums. */
    Map<String, Long> ownFiles() throws IOException {
        Map<String, Long> files = new HashMap<>(unlistedOwnFiles);
        for (Path location : ownLocations) {
            if (listed.containsKey(location)) {
                Listing.of(location).files().forEach((name, crc) -> files.merge(name, crc, Long::sum));
            }
        }
        return files;
    }

    /** Returns whether {@link #ownFiles} has all classes in the root classes' locations, not only reachable ones. */
    boolean listsOwnClasses() {
        return unlistedOwnFiles.isEmpty();
    }

    /** Returns whether a class comes from the jar or directory of a root. */
    boolean isOwn(Class<?> type) {
        return !Classes.isOfJdk(type) && roots.stream().anyMatch(root -> Classes.sameSource(root, type));
    }

    /** Returns whether a class belongs to the JDK or to Muster. */
    boolean isOfPlatform(Class<?> type) {
        return Classes.isOfJdk(type) || (type.getName().startsWith("io.muster.") && !isOwn(type));
    }

    /** Returns the hashes of the unlisted resources that a class names in its string constants. */
    Set<Long> namedResources(Class<?> user, Collection<String> strings) {
        Set<Long> hashes = new HashSet<>();
        String directory = user.getPackageName().replace('.', '/') + "/";
        for (String text : partial ? strings : List.<String>of()) {
            for (String name : text.startsWith("/") ? List.of(text.substring(1)) : List.of(text, directory + text)) {
                try {
                    URL url = ContentRules.counts(name) ? user.getClassLoader().getResource(name) : null;
                    if (url != null && isUnlistedFile(url)) {
                        URLConnection connection = url.openConnection();
                        // A cached connection keeps its jar open, and returns old content after a redeployment.
                        connection.setUseCaches(false);
                        try (InputStream content = connection.getInputStream()) {
                            hashes.add(Hashes.of(name, Listing.crc(content)));
                        }
                    }
                } catch (IOException | IllegalArgumentException notResource) {
                    // Most strings are not names of resources.
                }
            }
        }
        return hashes;
    }

    private boolean isUnlistedFile(URL url) {
        Path file = ClassPath.path(url.toString());
        if (file != null && (Files.isDirectory(file) || file.endsWith(Listing.NODE_ID))) {
            return false;
        }
        for (Path path = file; path != null; path = path.getParent()) {
            Sums sums = listed.get(path);
            if (sums != null) {
                return sums.writtenAtRunTime();
            } else if (Files.exists(path.resolve(Listing.NODE_ID))) {
                return false;
            }
        }
        return !url.getProtocol().equals("jrt");
    }

    private void addReachedFiles() {
        Set<Class<?>> seen = new HashSet<>(roots);
        Set<Long> resources = new HashSet<>();
        for (ArrayDeque<Class<?>> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
            Class<?> type = queue.remove();
            if (isOfPlatform(type)) {
                continue;
            }
            Sums sums = listed.get(ClassPath.path(ClassPath.codeSource(type)));
            boolean follow = sums == null || sums.writtenAtRunTime() || isOwn(type);
            ClassFile file = follow ? ClassFile.find(type).orElse(null) : null;
            if (file == null) {
                continue;
            }
            String name = type.getName().replace('.', '/') + ".class";
            if (sums == null && isOwn(type)) {
                unlistedOwnFiles.put(name, file.checksum());
                ownClasses += Hashes.of(name, file.checksum());
            } else if (sums == null) {
                others += Hashes.of(name, file.checksum());
            }
            resources.addAll(namedResources(type, file.strings()));
            for (String reference : file.references()) {
                Classes.load(reference, type).filter(seen::add).ifPresent(queue::add);
            }
        }
        others += resources.stream().mapToLong(Long::longValue).sum();
    }

    private Scan scanOf(ClassLoader loader) {
        Set<String> codeSources = roots.stream()
                .filter(root -> loader.equals(root.getClassLoader()))
                .map(ClassPath::codeSource)
                .collect(Collectors.toCollection(TreeSet::new));
        synchronized (SCANS) {
            return SCANS.computeIfAbsent(loader, any -> new HashMap<>())
                    .computeIfAbsent(codeSources, any -> scan(new ClassPath(loader, codeSources)));
        }
    }

    private static Scan scan(ClassPath classPath) {
        Map<Path, Sums> listed = new HashMap<>();
        Map<String, Long> first = new HashMap<>();
        boolean partial = !classPath.isComplete();
        for (Path location : classPath.locations()) {
            try {
                Listing listing = Listing.of(location);
                listed.put(location, sum(listing, first));
                partial |= listing.isWrittenAtRunTime();
            } catch (IOException | IllegalArgumentException unlistable) {
                partial = true;
            }
        }
        return new Scan(listed, partial);
    }

    /** Hashes a listing. {@code first} maps each file name seen so far to the checksum of its first occurrence. */
    private static Sums sum(Listing listing, Map<String, Long> first) {
        long classes = 0;
        long others = 0;
        for (Map.Entry<String, Long> file : listing.files().entrySet()) {
            String name = file.getKey();
            long hash = Hashes.of(name, file.getValue());
            Long winner = first.putIfAbsent(name, file.getValue());
            if (winner != null && !winner.equals(file.getValue()) && ContentRules.firstWins(name)) {
                hash = Hashes.of(name, hash + winner);
            }
            classes += ContentRules.isClass(name) ? hash : 0;
            others += ContentRules.isClass(name) ? 0 : hash;
        }
        for (Listing jar : listing.nested()) {
            Sums sums = sum(jar, first);
            others += sums.classes() + sums.others();
        }
        return new Sums(classes, others, listing.isWrittenAtRunTime());
    }
}
