package io.muster.bytecode;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of the files in all locations of one class loader and of its parents. It does not refer to the loader, and
 * does not change after its construction.
 */
final class LoaderScan {
    /** Caches the scans by class loader, because a development mode loads changed classes from the same location. */
    private static final Map<ClassLoader, Map<Set<String>, LoaderScan>> KNOWN = new WeakHashMap<>();

    /** The locations of the JVM's own class path, which all deployments share. */
    private static final Set<Path> SHARED = new ClassPath(ClassLoader.getSystemClassLoader(), List.of()).locations();

    /** Caches the listings of those locations. Guarded by {@code KNOWN}. */
    private static final Map<Path, SoftReference<Listing>> LISTINGS = new HashMap<>();

    /** The locations that the loader names, and that are in the file system. */
    final Map<Path, Location> listed = new HashMap<>();

    /** The locations that were listed by other means, by their URLs. */
    final Map<String, Location> further = new HashMap<>();

    /** The listings of the locations of the root classes, and of the jars in them. */
    final List<Listing> own = new ArrayList<>();

    /** The names of the files that count only if a write names them. */
    final Set<String> leftOut = new HashSet<>();

    /** Whether {@link #listed} lacks some files. */
    boolean partial;

    /** Whether the loader names a location of its own that cannot be listed by any means. */
    boolean unlistable;

    /** The hashes of one jar or directory. */
    static final class Location {
        /** The hash of each file by its name. A library has a single entry, the sum over its files. */
        final Map<String, Long> hashes = new HashMap<>();

        /** The sum over the files that {@link FormerRules} counts. */
        long former;

        /** The listing, which is kept only for the location of a root class. */
        @Nullable
        Listing listing;

        boolean writtenAtRunTime;
    }

    /** Returns the scan of the loader of some classes. */
    static LoaderScan of(ClassLoader loader, List<Class<?>> roots) {
        Set<String> sources = roots.stream().map(LoaderScan::source).collect(Collectors.toCollection(TreeSet::new));
        synchronized (KNOWN) {
            return KNOWN.computeIfAbsent(loader, _ -> new HashMap<>())
                    .computeIfAbsent(sources, _ -> new LoaderScan(loader, roots, sources));
        }
    }

    private static String source(Class<?> root) {
        String url = ClassPath.codeSource(root);
        return ClassPath.path(url) != null ? url : ClassPath.servedFrom(root);
    }

    private LoaderScan(ClassLoader loader, List<Class<?>> roots, Set<String> sources) {
        ClassPath classPath = new ClassPath(
                loader, roots.stream().map(ClassPath::declaredSource).sorted().toList());
        Set<String> ownPlaces = sources.stream().map(LoaderScan::place).collect(Collectors.toSet());
        Map<String, Long> first = new HashMap<>();
        partial = !classPath.isComplete();
        for (Path path : classPath.locations()) {
            try {
                Listing listing = list(path);
                boolean isOwn = ownPlaces.contains(path.toString());
                String library = isOwn || Files.isDirectory(path) ? null : String.valueOf(path.getFileName());
                listed.put(path, add(listing, library, isOwn, first, new Location()));
                partial |= listing.isWrittenAtRunTime();
            } catch (IOException | IllegalArgumentException unreadable) {
                // The loader cannot read it either.
                partial = true;
            }
        }
        Stream.concat(sources.stream(), classPath.virtual().stream())
                .forEach(url -> addFurther(url, ownPlaces.contains(place(url)), first));
        unlistable |= loader instanceof URLClassLoader urls
                && Stream.of(urls.getURLs())
                        .map(URL::toString)
                        .anyMatch(url ->
                                !url.matches("(jar:)?file:.*") && place(url).isEmpty());
    }

    /** Returns a text that is equal for all URLs of one location, or an empty string if that cannot be listed. */
    private static String place(String url) {
        return Objects.toString(ClassPath.path(url), Objects.toString(VirtualFiles.deployment(url), ""));
    }

    private void addFurther(String url, boolean isOwn, Map<String, Long> first) {
        Path path = ClassPath.path(url);
        String place = place(url);
        if (!place.isEmpty() && !listed.containsKey(path) && !further.containsKey(place)) {
            try {
                Listing listing = path != null ? list(path) : VirtualFiles.list(place);
                further.put(place, add(listing, isOwn ? null : place, isOwn, first, new Location()));
            } catch (IOException | IllegalArgumentException unreadable) {
                unlistable = true;
            }
        }
    }

    private static Listing list(Path path) throws IOException {
        SoftReference<Listing> known = LISTINGS.get(path);
        Listing listing = known == null ? null : known.get();
        if (listing == null) {
            listing = Listing.of(path);
            if (SHARED.contains(path)) {
                LISTINGS.put(path, new SoftReference<>(listing));
            }
        }
        return listing;
    }

    /** Hashes a listing. {@code first} maps each file name seen so far to the checksum of its first occurrence. */
    private Location add(
            Listing listing, @Nullable String library, boolean isOwn, Map<String, Long> first, Location to) {
        listing.files().forEach((name, crc) -> {
            long hash = Hashes.of(name, crc);
            Long winner = first.putIfAbsent(name, crc);
            if (winner != null && !winner.equals(crc) && ContentRules.firstWins(name)) {
                hash = Hashes.of(name, hash + winner);
            }
            to.hashes.merge(library == null ? name : library, hash, Long::sum);
            to.former += FormerRules.counts(name) ? hash : 0;
        });
        to.writtenAtRunTime |= listing.isWrittenAtRunTime();
        leftOut.addAll(listing.leftOut());
        if (isOwn) {
            own.add(listing);
            to.listing = Objects.requireNonNullElse(to.listing, listing);
        }
        listing.nested().forEach((name, jar) -> add(jar, library == null ? name : library, isOwn, first, to));
        return to;
    }
}
