package io.muster.bytecode;

import java.io.File;
import java.io.IOException;
import java.lang.module.ResolvedModule;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the jars and directories of a class loader and of its parents, without those of the JDK. */
final class ClassPath {
    /** Captures the outermost file of a URL such as {@code jar:file:/shop.war!/WEB-INF/classes}. */
    private static final Pattern FILE_URL = Pattern.compile(
            "(?:jar:|wsjar:|war:)*(?:file|vfs|nested):(?://(?:localhost)?(?=/))?(.*?)(?:(?:[!*]/|/!).*)?");

    /**
     * The locations of the classes that Quarkus has rewritten in memory, as it does for each caller of its {@code Log}.
     * Such a class has no code source, but its original file is still in the directory of its package.
     */
    private static final ClassValue<String> ORIGINS = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return servedFrom(type).startsWith("quarkus:") ? origin(type) : "";
        }
    };

    private final Set<Path> locations = new LinkedHashSet<>();
    private final Set<String> virtual = new LinkedHashSet<>();
    private boolean complete = true;

    /** Finds the locations of a loader. The known {@code codeSources} URLs help if it does not expose its path. */
    ClassPath(ClassLoader loader, Collection<String> codeSources) {
        addLoader(loader);
        codeSources.forEach(this::addUrl);
    }

    /** Returns the real paths, those of parents first. */
    Set<Path> locations() {
        return locations;
    }

    /** Returns the URLs of the locations that are not in the file system. */
    Set<String> virtual() {
        return virtual;
    }

    /** Returns the URL of the location from which a class's loader serves its class file, or an empty string. */
    static String servedFrom(Class<?> type) {
        String url = String.valueOf(type.getResource("/" + fileName(type)));
        return url.endsWith(fileName(type))
                ? url.substring(0, url.length() - fileName(type).length())
                : "";
    }

    /** Returns the name of a class's file, relative to its jar or directory. */
    static String fileName(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }

    /** Returns whether every location that was found has a path. */
    boolean isComplete() {
        return complete;
    }

    /** Returns the URL of the jar or directory of a class, or an empty string if it is unknown. */
    static String codeSource(Class<?> type) {
        String url = declaredSource(type);
        if (url.isEmpty()) {
            return ORIGINS.get(type);
        }
        // Payara names the class file itself.
        return url.endsWith("/" + fileName(type))
                ? url.substring(0, url.length() - fileName(type).length())
                : url;
    }

    private static String origin(Class<?> type) {
        String folder = type.getPackageName().replace('.', '/');
        try {
            for (URL url : Collections.list(type.getClassLoader().getResources(folder))) {
                String root = url.toString().replaceFirst("/?" + Pattern.quote(folder) + "/?$", "/");
                if (path(root) != null && exists(root + fileName(type))) {
                    return root.replaceFirst("^jar:(.*)!/$", "$1");
                }
            }
        } catch (IOException unreadable) {
            // The location stays unknown.
        }
        return "";
    }

    private static boolean exists(String url) {
        try {
            UnlistedFiles.open(URI.create(url).toURL()).close();
            return true;
        } catch (IOException | IllegalArgumentException absent) {
            return false;
        }
    }

    /** Returns the location in a class's protection domain, on which {@link FormerRules} depend. */
    static String declaredSource(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null || source.getLocation() == null
                ? ""
                : source.getLocation().toString();
    }

    /** Returns the real path of the outermost file or directory of a URL, or null if there is none. */
    static @Nullable Path path(String url) {
        try {
            if (url.startsWith("jrt:")) {
                return Path.of(URI.create(url));
            }
            Matcher file = FILE_URL.matcher(url);
            if (!file.matches()) {
                return null;
            }
            // Some loaders escape their URLs and some do not, so URI cannot parse them all.
            String name = URLDecoder.decode(file.group(1).replace("+", "%2B"), StandardCharsets.UTF_8);
            return new File(name).toPath().toRealPath();
        } catch (IOException | IllegalArgumentException absent) {
            return null;
        }
    }

    private void addLoader(@Nullable ClassLoader loader) {
        if (loader == null || loader.equals(ClassLoader.getPlatformClassLoader())) {
            return;
        }
        addLoader(loader.getParent());
        if (loader instanceof URLClassLoader urls) {
            Stream.of(urls.getURLs()).forEach(url -> addUrl(url.toString()));
        } else if (loader.equals(ClassLoader.getSystemClassLoader())) {
            addSystemPaths();
        } else {
            addJarsWithManifest(loader);
        }
    }

    private void addSystemPaths() {
        // The boot layer has the modules of both the module path and a linked image.
        for (ResolvedModule module : ModuleLayer.boot().configuration().modules()) {
            String url = module.reference().location().map(URI::toString).orElse("");
            if (!url.isEmpty() && !url.startsWith("jrt:/java.") && !url.startsWith("jrt:/jdk.")) {
                addUrl(url);
            }
        }
        String classPath = System.getProperty("java.class.path", "");
        // An empty class path means the working directory, unless the application is a module.
        if (!classPath.isEmpty() || System.getProperty("jdk.module.main") == null) {
            for (String entry : classPath.split(File.pathSeparator, -1)) {
                addUrl(new File(entry).getAbsoluteFile().toURI().toString());
            }
        }
    }

    private void addJarsWithManifest(ClassLoader loader) {
        try {
            ClassLoader parent = loader.getParent();
            List<String> inherited = manifests(parent == null ? ClassLoader.getPlatformClassLoader() : parent);
            for (String url : manifests(loader)) {
                if (!inherited.contains(url) && url.endsWith(JarFile.MANIFEST_NAME)) {
                    addUrl(url.substring(0, url.length() - JarFile.MANIFEST_NAME.length()));
                }
            }
        } catch (IOException unreadable) {
            complete = false;
        }
    }

    private static List<String> manifests(ClassLoader loader) throws IOException {
        return Collections.list(loader.getResources(JarFile.MANIFEST_NAME)).stream()
                .map(URL::toString)
                .toList();
    }

    private void addUrl(String url) {
        Path path = path(url);
        if (path == null) {
            // A missing file leaves the class path complete, because the JVM ignores it too.
            if (!url.startsWith("file:")) {
                complete = false;
                virtual.add(url);
            }
        } else if (locations.add(path)) {
            try {
                if (Files.isRegularFile(path)) {
                    addManifestClassPath(path);
                } else if (path.endsWith("WEB-INF/classes") && Files.isDirectory(path.resolveSibling("lib"))) {
                    try (Stream<Path> files = Files.list(path.resolveSibling("lib"))) {
                        files.filter(file -> file.toString().endsWith(".jar"))
                                .sorted()
                                .forEach(jar -> addUrl(jar.toUri().toString()));
                    }
                }
            } catch (IOException | IllegalArgumentException unreadable) {
                complete = false;
            }
        }
    }

    private void addManifestClassPath(Path path) throws IOException {
        try (JarFile jar = new JarFile(path.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            String entries =
                    manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            if (entries != null && !entries.isBlank()) {
                for (String entry : entries.strip().split("\\s+", -1)) {
                    addUrl(path.toUri().resolve(entry).toString());
                }
            }
        }
    }
}
