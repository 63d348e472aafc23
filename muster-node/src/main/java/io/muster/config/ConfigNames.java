package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Detects misspelled and unknown configuration keys, which would otherwise be ignored silently. */
final class ConfigNames {
    /**
     * The name length that decides how many wrong letters still count as a misspelling of a configuration key. A
     * shorter name may have one wrong letter, and any other name may have two.
     */
    private static final int SHORT = 15;

    private static final Pattern PROFILE = Pattern.compile("^(%[^.]+\\.|_[A-Z0-9]+_)");
    private static final Pattern KUBERNETES =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");

    /**
     * The configuration keys for which a misspelled name is an error. Ignoring such a setting would make the node form
     * a separate cluster or use the wrong data directory.
     */
    private static final Set<ConfigKey<?>> CRITICAL = Set.of(
            ClusterKeys.PEERS,
            ClusterKeys.DISCOVERY_DNS,
            ClusterKeys.DISCOVERY_FILE,
            ClusterKeys.DISCOVERY_SRV,
            ClusterKeys.DISCOVERY_MULTICAST,
            ClusterKeys.BOOTSTRAP_JOIN,
            StorageKeys.DATA_DIR);

    private static final Pattern OTHER_WORDS_FOR_PEERS =
            Pattern.compile("muster(cluster|initial)?(nodes|members|seeds|hosts|servers|voters)");
    private static final Pattern OTHER_WORDS_FOR_DIRECTORY =
            Pattern.compile("muster(data|storage)?(dir|directory|path|folder)");

    private static final String FILLERS =
            "(cluster|node|peer|shared|secondary|private|key|ca|pem|file|path|password|token|mode|enabled?|required)*";
    /**
     * The name of each configuration key, split into words. Unknown names are compared with these words to detect
     * misspellings.
     */
    private static final Map<String, List<String>> KEY_WORDS =
            KeyCatalog.all().stream().collect(Collectors.toUnmodifiableMap(ConfigKey::name, key -> words(key.name())));

    private static final Pattern OTHER_WORDS_FOR_SECURITY = Pattern.compile("muster" + FILLERS
            + "((secrets?|m?tls|ssl|auth(entication)?|security|psk|(key|trust)store|cert(ificate)?s?)" + FILLERS
            + ")+");

    /**
     * The environment variables of Muster's command-line tool, which are not reported as unknown keys. Some
     * configuration sources list them in lower case with dots, so both spellings are included.
     */
    private static final Set<String> COMMAND_LINE = Set.of("MUSTER_URL", "MUSTER_TOKEN", "muster.url", "muster.token");

    /**
     * The names that builds and images give to the version and the location of a dependency, such as {@code
     * muster.version} or {@code MUSTER_HOME}. Maven passes its command line's properties to the tests.
     */
    private static final Pattern BUILD_PROPERTY = Pattern.compile(
            "muster[._-](((bom|platform|cdi|cli|core|node|services|testing|temporal|mvstore|archetype)[._-])?"
                    + "(version|group[._-]?id|artifact[._-]?id)|home)",
            Pattern.CASE_INSENSITIVE);

    private final ConfigValues values;

    ConfigNames(ConfigValues values) {
        this.values = values;
    }

    /**
     * Reports configuration properties that are unknown {@code muster.*} keys or probable misspellings of known ones.
     *
     * @param names the names of all properties and variables that are set, including those unrelated to Muster
     */
    void check(Collection<String> names) {
        boolean warn = values.choice(RuntimeKeys.CONFIG_UNKNOWN).equals("warn");
        for (String name : new TreeSet<>(names)) {
            String bare = PROFILE.matcher(name).replaceFirst("");
            if (KeyCatalog.known(bare)
                    || KeyCatalog.listOf(bare).isPresent()
                    || isKubernetesVariable(name)
                    || COMMAND_LINE.contains(name)
                    || BUILD_PROPERTY.matcher(name).matches()
                    // The options of the test kit reach all tests of a build, also those on real nodes.
                    || name.startsWith("muster.test.")
                    || name.startsWith("muster.sim.")) {
                continue;
            }
            ConfigKey<?> credential = SecurityRules.lacksTlsChoice(values) ? meantSecurityKey(bare) : null;
            if (credential != null) {
                values.error(
                        ConfigCodes.UNKNOWN_KEY,
                        name,
                        "unknown name, did you mean "
                                + (bare.contains(".") ? credential.name() : ConfigValues.variable(credential))
                                + "? This node would run without TLS; correct the name, or set muster.tls.mode=off");
            } else if (name.startsWith("muster.")) {
                report(name, "unknown key" + nearest(name), warn);
            } else {
                checkNearMiss(name, bare, warn);
            }
        }
    }

    /** Returns whether Kubernetes sets this variable for a service, such as {@code MUSTER_SERVICE_HOST}. */
    private boolean isKubernetesVariable(String name) {
        if (name.startsWith("MUSTER_") && name.endsWith("_PORT")) {
            String value = values.lookup(name);
            if (value != null && ConfigText.serviceLink(value)) {
                return true;
            }
        }
        return KUBERNETES.matcher(name).matches();
    }

    /**
     * Returns the TLS or authentication key of which a property or variable name is probably a misspelling, or null if
     * there is none.
     */
    private @Nullable ConfigKey<?> meantSecurityKey(String bare) {
        List<String> words = words(bare);
        String letters = String.join("", words);
        if (words.isEmpty()
                || !(letters.startsWith("muster") || corrected(words.getFirst()).equals("muster"))) {
            return null;
        }
        ConfigKey<?> near = meant(words);
        if (near != null && (bare.equals(ConfigValues.variable(near)) || values.lookup(near.name()) != null)) {
            return null;
        }
        if (near != null && SecurityKeys.KEYS.all().contains(near)) {
            return near;
        }
        String corrected = words.stream().map(ConfigNames::corrected).collect(Collectors.joining());
        if (corrected.length() > 100
                || !OTHER_WORDS_FOR_SECURITY.matcher(corrected).matches()) {
            return null;
        } else if (corrected.contains("store")) {
            return corrected.contains("trust") ? SecurityKeys.TLS_CA : SecurityKeys.TLS_KEYSTORE;
        } else if (corrected.contains("cert")) {
            return SecurityKeys.TLS_CERTIFICATE;
        }
        return corrected.contains("file") || corrected.contains("path")
                ? SecurityKeys.SECRET_FILE
                : SecurityKeys.SECRET;
    }

    /**
     * Returns "muster", "secret", "keystore" or "certificate" if {@code word} is that word with one typo, and otherwise
     * returns {@code word} unchanged. A substituted letter in "muster" is not corrected, because it may form another
     * word, such as "master".
     */
    private static String corrected(String word) {
        return Stream.of("muster", "secret", "keystore", "certificate")
                .filter(right ->
                        (distance(word, right) <= 1 && (word.length() != right.length() || !right.equals("muster")))
                                || (distance(word, right) == 2
                                        && Arrays.equals(
                                                word.chars().sorted().toArray(),
                                                right.chars().sorted().toArray())))
                .findFirst()
                .orElse(word);
    }

    private void checkNearMiss(String name, String bare, boolean warn) {
        List<String> words = words(bare);
        ConfigKey<?> meant = String.join("", words).startsWith("muster") ? meant(words) : null;
        if (meant == null || bare.equals(ConfigValues.variable(meant))) {
            return;
        }
        boolean profile = !bare.equals(name);
        String value = values.lookup(name);
        String inForce = values.lookup(meant.name());
        if (inForce == null && meant.equals(ClusterKeys.PEERS)) {
            inForce = values.lookup(meant.name() + "[0]") == null ? null : value;
        }
        if (!profile && value != null && inForce != null && inForce.contains(value)) {
            // The key has this value, through an expression or a source that accepts the spelling.
            return;
        }
        boolean variable = bare.startsWith("MUSTER_");
        String text = variable
                ? "unknown environment variable, did you mean " + ConfigValues.variable(meant) + "?"
                : "unknown key, did you mean " + meant.name() + "?";
        if (!name.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            text += " The name contains invisible characters: save the file as UTF-8 without a byte order mark";
        }
        boolean typo = variable && !profile && distance(name, ConfigValues.variable(meant)) <= slips(name);
        boolean critical = CRITICAL.contains(meant) && (profile || inForce == null);
        report(name, text, warn || !(typo || critical));
    }

    private void report(String name, String text, boolean warn) {
        if (warn) {
            values.warning(ConfigCodes.UNKNOWN_KEY, name, text);
        } else {
            values.error(ConfigCodes.UNKNOWN_KEY, name, text + "; remove it, or set muster.config.unknown=warn");
        }
    }

    private static List<String> words(String name) {
        return Stream.of(name.replace("\0", "").toLowerCase(Locale.ROOT).split("[^a-z0-9]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private static int slips(String name) {
        return name.length() < SHORT ? 1 : 2;
    }

    /**
     * Returns the configuration key that an unknown property name probably misspells, or null if no key is similar.
     * {@code words} is the property name split into words.
     */
    private static @Nullable ConfigKey<?> meant(List<String> words) {
        String letters = String.join("", words);
        ConfigKey<?> found = null;
        int best = slips(String.join("_", words)) + 1;
        for (ConfigKey<?> key : KeyCatalog.all()) {
            int distance = distance(letters, String.join("", KEY_WORDS.getOrDefault(key.name(), List.of())));
            if (distance < best) {
                best = distance;
                found = key;
            }
        }
        if (found != null) {
            return found;
        }
        if (OTHER_WORDS_FOR_PEERS.matcher(letters).matches()) {
            return ClusterKeys.PEERS;
        }
        if (OTHER_WORDS_FOR_DIRECTORY.matcher(letters).matches()) {
            return StorageKeys.DATA_DIR;
        }
        return KeyCatalog.all().stream()
                .filter(key -> resembles(words, KEY_WORDS.getOrDefault(key.name(), List.of())))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether an unknown property name resembles a configuration key; both are split into words. The name must
     * contain every word of the key, possibly extended or abbreviated, and at most one extra word.
     */
    private static boolean resembles(List<String> name, List<String> key) {
        return name.size() >= key.size()
                && name.size() <= key.size() + 1
                && key.stream()
                        .allMatch(wanted -> name.stream()
                                .anyMatch(word ->
                                        word.startsWith(wanted) || (word.length() > 3 && wanted.startsWith(word))));
    }

    private static String nearest(String name) {
        if (name.startsWith(ConfigKeys.BEAN_PREFIX)) {
            return ": use muster.bean.<bean>.<method>.consistency, .max-staleness or .timeout";
        }
        if (name.startsWith("muster.entit")) {
            return ": use muster.entity.<name>.mailbox, .concurrency, .max-idle, .max-deliveries or .shard-group";
        }
        ConfigKey<?> meant = meant(words(name));
        if (meant != null) {
            return ", did you mean " + meant.name() + "?";
        }
        String best = "";
        int distance = Integer.MAX_VALUE;
        for (ConfigKey<?> key : KeyCatalog.all()) {
            int d = distance(name, key.name());
            if (d < distance) {
                distance = d;
                best = key.name();
            }
        }
        return distance <= Math.max(3, name.length() / 3) ? ", did you mean " + best + "?" : "";
    }

    /** Returns the Levenshtein distance of two names. */
    private static int distance(String a, String b) {
        if (a.length() > 200) {
            return Integer.MAX_VALUE;
        }
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
