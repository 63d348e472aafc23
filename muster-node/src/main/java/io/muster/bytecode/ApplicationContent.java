package io.muster.bytecode;

import io.muster.bytecode.LoaderScan.Location;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the name and the content of every file on the class path and the module path of an application. The JDK,
 * Muster, and the known paths of configuration and build metadata do not count. Neither do locations, jar names and
 * timestamps. {@link #with} adds what the writes read of the rest. This class is immutable.
 *
 * <p>A directory that contains the working directory or a data directory may gain files at run time. In it, only the
 * classes and service files count, and the resources that reachable code names. A data directory is recognized by its
 * file {@code node.id}, so that file must exist before the first call.
 */
public final class ApplicationContent {
    private static final int FILES_MAX = 256;
    private static final int NAME_LENGTH_MAX = 120;
    private static final String PROPERTY = "property ";
    private static final Pattern FILE_NAME = Pattern.compile("[\\w./-]+\\.\\w+");

    private final List<Class<?>> roots;
    private final List<LoaderScan> scans;
    private final Map<Path, Location> listed;
    private final Map<String, Long> hashes;
    private final long former;

    private ApplicationContent(
            List<Class<?>> roots,
            List<LoaderScan> scans,
            Map<Path, Location> listed,
            Map<String, Long> hashes,
            long former) {
        this.roots = roots;
        this.scans = scans;
        this.listed = listed;
        this.hashes = hashes;
        this.former = former;
    }

    /**
     * Returns the content of the application that some classes belong to. The files of a class loader are read once.
     *
     * @param roots the classes of the replicated beans, or the class of a state machine
     */
    public static ApplicationContent of(List<Class<?>> roots) {
        List<LoaderScan> scans = new ArrayList<>();
        roots.stream()
                .filter(root -> !Classes.isOfJdk(root))
                .collect(Collectors.groupingBy(Class::getClassLoader, LinkedHashMap::new, Collectors.toList()))
                .forEach((loader, some) -> scans.add(LoaderScan.of(loader, some)));
        Map<Path, Location> listed = new HashMap<>();
        Map<String, Location> further = new HashMap<>();
        for (LoaderScan scan : scans) {
            scan.listed.forEach(listed::putIfAbsent);
            scan.further.forEach(further::putIfAbsent);
        }
        Map<String, Long> hashes = scans.stream().anyMatch(scan -> scan.partial)
                ? new UnlistedFiles(roots, listed).find()
                : new HashMap<>();
        long former = sum(hashes)
                + listed.values().stream()
                        .mapToLong(location -> location.former)
                        .sum();
        Stream.concat(listed.values().stream(), further.values().stream())
                .forEach(location -> location.hashes.forEach((name, hash) -> hashes.merge(name, hash, Long::sum)));
        return new ApplicationContent(List.copyOf(roots), scans, listed, hashes, former);
    }

    /** Returns the content of a state machine's application, with the files that its commands name. */
    public static ApplicationContent ofMachine(Class<?> machine) {
        ApplicationContent content = of(List.of(machine));
        WriteInputs inputs = new WriteInputs(new OwnClasses(content, _ -> false), List.of());
        Stream.of(machine.getMethods())
                .filter(method -> method.getName().startsWith("apply"))
                .sorted(Comparator.comparing(Method::toString))
                .forEach(method -> inputs.add(machine, method));
        return content.with(inputs.names(), Map.of(), Set.of());
    }

    /**
     * Returns this content together with what the writes read.
     *
     * @param properties the values of the properties that they can reach
     * @param local the files and properties to leave out, because they differ between nodes on purpose
     */
    public ApplicationContent with(InputNames names, Map<String, String> properties, Set<String> local) {
        Map<String, Long> all = new HashMap<>(hashes);
        if (!names.loadsResources()) {
            all.keySet().removeIf(name -> isOfNode(name) && !names.mayRead(name));
        }
        Set<String> leftOut = scans.stream()
                .flatMap(scan -> scan.leftOut.stream())
                .filter(names::mayRead)
                .collect(Collectors.toSet());
        Stream.concat(leftOut.stream(), names.files().stream().filter(FILE_NAME.asMatchPredicate()))
                .distinct()
                .forEach(name -> addResource(name, leftOut.contains(name), all));
        properties.forEach((name, value) -> all.put(PROPERTY + name, Hashes.of(value, Hashes.of(name, 0))));
        for (String name : local) {
            all.remove(name);
            all.remove(PROPERTY + name);
        }
        return new ApplicationContent(roots, scans, listed, all, former);
    }

    /**
     * Returns whether a file is a key or a log outside the application's archive. Older clusters have such
     * files, and their upgrade would otherwise give each node a release of its own.
     */
    private boolean isOfNode(String name) {
        return ContentRules.isKeyOrLog(name)
                && scans.stream()
                        .flatMap(scan -> scan.own.stream())
                        .noneMatch(own -> own.files().containsKey(name));
    }

    private void addResource(String name, boolean leftOut, Map<String, Long> all) {
        for (ClassLoader loader : loaders()) {
            try {
                for (URL url : Collections.list(loader.getResources(name))) {
                    if (leftOut || UnlistedFiles.isUnlisted(url, listed)) {
                        try (InputStream content = UnlistedFiles.open(url)) {
                            all.merge(name, Hashes.of(name, Listing.crc(content)), Long::sum);
                        }
                    }
                }
            } catch (IOException | IllegalArgumentException unreadable) {
                // A write cannot read it either.
            }
        }
    }

    private static long sum(Map<String, Long> hashes) {
        return hashes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the hash of the application's content, with all its bits well mixed. */
    public long hash() {
        // The text separates it from the former hash of a build that has further files.
        return Hashes.of("content", sum(hashes));
    }

    /** Returns the hash that versions of Muster with the {@link FormerRules} compute for the same application. */
    public long formerHash() {
        return Hashes.of("", former);
    }

    /** Returns the sum over the files that the {@link FormerRules} count, without the classes beside the roots. */
    long formerSumOfOthers() {
        return former
                - roots.stream()
                        .flatMap(root -> listingOf(root).stream())
                        .distinct()
                        .flatMap(listing -> listing.files().entrySet().stream())
                        .filter(file -> ContentRules.isClass(file.getKey()))
                        .mapToLong(file -> Hashes.of(file.getKey(), file.getValue()))
                        .sum();
    }

    /**
     * Returns the hashes of at most 256 files, libraries and properties, to show how two builds differ. In a larger
     * application, an entry stands for the classes or files of a directory, and the last one for the rest.
     */
    public SortedMap<String, Long> files() {
        Map<String, Long> some =
                summarize(hashes, name -> name.endsWith(".class") ? directory(name) + "*.class" : name);
        some = summarize(some, name -> name.endsWith(".jar") ? "*.jar" : name);
        some = summarize(some, name -> name.replaceFirst("^([^/]+/[^/]+/).*", "$1*"));
        SortedMap<String, Long> files = new TreeMap<>();
        // Properties and the files of the root directory come first: they are the likeliest to differ between nodes.
        some.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(
                        Comparator.comparing(ApplicationContent::directory).thenComparing(Comparator.naturalOrder())))
                .forEach(file -> {
                    String name =
                            file.getKey().substring(Math.max(0, file.getKey().length() - NAME_LENGTH_MAX));
                    files.merge(files.size() < FILES_MAX - 1 ? name : "other files", file.getValue(), Long::sum);
                });
        return files;
    }

    private static String directory(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    private static Map<String, Long> summarize(Map<String, Long> files, UnaryOperator<String> group) {
        return files.size() < FILES_MAX
                ? files
                : files.entrySet().stream()
                        .collect(Collectors.toMap(file -> group.apply(file.getKey()), Map.Entry::getValue, Long::sum));
    }

    /** Returns the version that the archive of the root classes declares, or null if it has none. */
    public @Nullable String version() {
        return scans.stream()
                .flatMap(scan -> scan.own.stream().limit(1))
                .flatMap(listing -> listing.version().stream())
                .findFirst()
                .orElse(null);
    }

    /** Returns the name of the first root class whose class file or whose loader's files cannot be read, or null. */
    public @Nullable String unreadable() {
        boolean unlistable = scans.stream().anyMatch(scan -> scan.unlistable || scan.own.isEmpty());
        return roots.stream()
                .filter(root -> unlistable || ClassFile.find(root).isEmpty())
                .map(Class::getName)
                .findFirst()
                .orElse(null);
    }

    List<Class<?>> roots() {
        return roots;
    }

    List<ClassLoader> loaders() {
        return roots.stream()
                .map(Class::getClassLoader)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Returns the listing of the outermost archive of a root class, if that is in the file system. */
    Optional<Listing> archiveOf(Class<?> root) {
        Path path = ClassPath.path(ClassPath.codeSource(root));
        return scans.stream()
                .flatMap(scan -> Stream.ofNullable(scan.listed.get(path)))
                .flatMap(location -> Stream.ofNullable(location.listing))
                .findFirst();
    }

    /** Returns the listing of the jar or directory of a root class. */
    Optional<Listing> listingOf(Class<?> root) {
        return scans.stream()
                .flatMap(scan -> scan.own.stream())
                .filter(listing -> listing.files().containsKey(ClassPath.fileName(root)))
                .findFirst();
    }
}
