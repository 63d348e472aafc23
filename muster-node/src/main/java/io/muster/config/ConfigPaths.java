package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values whose meaning depends on existing files: paths and the cluster name. Data that was stored under the
 * literal text of such a value, quotes and comment included, keeps that text.
 */
public final class ConfigPaths {
    private static final Pattern VARIABLE =
            Pattern.compile("\\$[{(]|\\$[A-Z_]{2,}|(?<![^/\\\\])\\$[a-zA-Z]\\w*|%[A-Z_]{3,}%|^~[^/\\\\]");

    /** What a properties file leaves of a Windows path with single backslashes, such as {@code C:datamuster}. */
    private static final Pattern LOST_BACKSLASHES = Pattern.compile("^[A-Za-z]:[^/\\\\]|^\\\\[^\\\\]+$|[\\t\\n\\r\\f]");

    private final ConfigValues values;

    ConfigPaths(ConfigValues values) {
        this.values = values;
    }

    /** Converts a directory to a configuration value that {@link #dataDirectory} parses back to the same path. */
    public static String text(Path directory) {
        String text = directory.toString();
        boolean plain =
                PlainText.of(text).equals(text) && !VARIABLE.matcher(text).find();
        return plain || !directory.isAbsolute() ? text : directory.toUri().toString();
    }

    /**
     * Returns the configured data directory. Returns null if the node keeps its data in memory, or if the value is
     * invalid, which is reported as an error.
     */
    @Nullable
    Path dataDirectory() {
        ConfigKey<?> key = StorageKeys.DATA_DIR;
        String clean = values.text(key);
        String typed = typed(key, clean);
        if (typed.equals(ConfigKeys.MEMORY)) {
            return null;
        }
        Path literal = literal(typed);
        boolean rewritten = !typed.equals(clean)
                || clean.startsWith("~")
                || clean.startsWith("file:")
                || VARIABLE.matcher(clean).find();
        if (rewritten && literal != null && holdsData(literal)) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    key.name(),
                    "'" + ConfigText.shown(typed) + "' is taken literally, because " + literal.toAbsolutePath()
                            + " holds this node's data. Stop the node, move the data and correct the value");
            return literal;
        }
        warnOfComment(key, typed, clean);
        return clean.equals(ConfigKeys.MEMORY) ? null : path(key, clean);
    }

    /**
     * Returns the file that lists peer addresses. Returns null if none is configured, or if the value is invalid, which
     * is reported as an error.
     */
    @Nullable
    Path discoveryFile() {
        ConfigKey<?> key = ClusterKeys.DISCOVERY_FILE;
        String clean = values.explicit(key);
        if (clean == null) {
            return null;
        }
        Path literal = literal(typed(key, clean));
        return literal != null && Files.isRegularFile(literal) ? literal : path(key, clean);
    }

    /**
     * Returns the configured cluster name without quotes or a trailing comment. If the directory already holds data,
     * returns the value as typed instead. Versions without requests between nodes may not strip the value, and members
     * that still run one would reject the stripped name.
     */
    String clusterName(@Nullable Path directory) {
        ConfigKey<?> key = ClusterKeys.CLUSTER_NAME;
        String clean = values.text(key);
        String typed = typed(key, clean);
        if (!typed.equals(clean) && directory != null && holdsData(directory)) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    key.name(),
                    "'" + ConfigText.shown(typed) + "' is taken literally, because the data directory may have been"
                            + " created with that name. Write '" + ConfigText.shown(clean)
                            + "' once all members run this version of Muster");
            return typed;
        }
        warnOfComment(key, typed, clean);
        if (clean.contains("$")) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    key.name(),
                    "'" + ConfigText.shown(clean) + "' is taken literally: '$' is not expanded");
        }
        return clean;
    }

    /** Returns whether a node has already started in a directory. */
    static boolean holdsData(Path directory) {
        return Files.exists(directory.resolve("node.id"));
    }

    private static boolean isInUse(ConfigKey<?> key, Path path) {
        return key.equals(StorageKeys.DATA_DIR) ? holdsData(path) : Files.exists(path);
    }

    private String typed(ConfigKey<?> key, String clean) {
        String raw = values.raw(key);
        return raw == null || raw.isBlank() ? clean : raw.strip();
    }

    private void warnOfComment(ConfigKey<?> key, String typed, String clean) {
        if (typed.contains("#") && !clean.contains("#")) {
            values.warning(
                    ConfigCodes.QUESTIONABLE,
                    key.name(),
                    "'" + ConfigText.shown(typed) + "' is read as '" + ConfigText.shown(clean)
                            + "'. Put a comment on its own line, or quote a value that contains '#'");
        }
    }

    private static @Nullable Path literal(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            return null;
        }
    }

    @Nullable
    Path path(ConfigKey<?> key, String text) {
        try {
            if (text.startsWith("file:/")) {
                return Path.of(URI.create(text.replace(" ", "%20")));
            }
            String path = text.startsWith("file:") ? text.substring("file:".length()) : text;
            Matcher variable = VARIABLE.matcher(path);
            if (variable.find()) {
                values.error(
                        ConfigCodes.BAD_VALUE,
                        key,
                        "'" + ConfigText.shown(text) + "' contains a variable that was not expanded: write the full"
                                + " path, ~/ for the home directory, or ${NAME} in MicroProfile Config");
                return null;
            }
            Path literal = literal(path);
            if (LOST_BACKSLASHES.matcher(path).find() && (literal == null || !isInUse(key, literal))) {
                values.error(
                        ConfigCodes.BAD_VALUE,
                        key,
                        "'" + ConfigText.shown(text) + "' looks like a Windows path that has lost its backslashes:"
                                + " write C:/data/muster, or double them");
                return null;
            }
            return path.startsWith("~") ? Path.of(System.getProperty("user.home"), path.substring(1)) : Path.of(path);
        } catch (IllegalArgumentException e) {
            String reason = e instanceof InvalidPathException invalid ? invalid.getReason() : "use file:///path";
            values.error(ConfigCodes.BAD_VALUE, key, "'" + ConfigText.shown(text) + "' is not a valid path: " + reason);
            return null;
        }
    }
}
