package io.muster.bytecode;

import java.util.Set;
import java.util.regex.Pattern;

/** Decides which files belong to a release. A name is relative to its jar or directory. */
final class ContentRules {
    private static final String BUILD_METADATA = "MANIFEST\\.MF|INDEX\\.LIST|(jandex|classpath|layers)\\.idx"
            + "|(git|build-info)\\.properties|generated-bytecode\\.jar|quarkus-application\\.dat";
    private static final String CONFIGURATION = "(microprofile-config|muster).*\\.properties|logging\\.properties"
            + "|(application|meta-config|mp-meta-config).*\\.(properties|ya?ml|json|conf)"
            + "|(log4j|logback).*\\.(properties|ya?ml|jso?n|xml|groovy)"
            + "|.*\\.(p12|pfx|jks|jceks|keystore|truststore|pem|crt|cer|der|key)";
    private static final String LOGS = ".*\\.log(\\.[\\d.-]+)?(\\.gz|\\.lck)?";
    private static final Pattern IGNORED_FILE = Pattern.compile(BUILD_METADATA + "|" + CONFIGURATION + "|" + LOGS);
    private static final Pattern IGNORED_PATH =
            Pattern.compile("META-INF/(maven/.*|SIG-[^/]*|[^/]*\\.(SF|RSA|DSA|EC))");

    /** Matches the files that many jars have. No code reads only the first, so their order does not matter. */
    private static final Pattern IN_MANY_JARS =
            Pattern.compile("(?i)(META|OSGI)-INF/.*|.*module-info\\.class|(about|licen[cs]e|notice|readme)[^/]*");

    /** One class of each of Muster's libraries. */
    private static final Set<String> MUSTER_CLASSES = Set.of(
            "io/muster/raft/Role.class",
            "io/muster/Group.class",
            "io/muster/cdi/Replicated.class",
            "io/muster/service/Service.class",
            "io/muster/testing/SimCluster.class",
            "io/muster/mvstore/MvStorage.class",
            "io/muster/temporal/TemporalProvider.class",
            "io/muster/serializer/eclipse/Graph.class");

    private ContentRules() {}

    /** Returns whether a file counts. Build metadata, configuration, logs and hidden files do not. */
    static boolean counts(String name) {
        if (name.startsWith(".") || name.contains("/.") || name.endsWith("/")) {
            return false;
        }
        return name.endsWith(".class")
                || !(IGNORED_PATH.matcher(name).matches()
                        || IGNORED_FILE
                                .matcher(name.substring(name.lastIndexOf('/') + 1))
                                .matches());
    }

    /** Returns whether a file is a class. Descriptors of modules and packages, and versioned classes, are not. */
    static boolean isClass(String name) {
        return name.endsWith(".class") && name.indexOf('-') < 0;
    }

    /** Returns whether it matters which of several files with a name comes first on the class path. */
    static boolean firstWins(String name) {
        return !IN_MANY_JARS.matcher(name).matches();
    }

    /** Returns whether file names are those of exactly one Muster library. A jar with Muster shaded in has several. */
    static boolean isMuster(Set<String> names) {
        return MUSTER_CLASSES.stream().filter(names::contains).count() == 1
                && names.stream().allMatch(name -> !isClass(name) || name.startsWith("io/muster/"));
    }

    /** Returns a name as the loader of a web archive or of an executable jar sees it. */
    static String withoutClassesPrefix(String name) {
        return name.startsWith("WEB-INF/classes/") || name.startsWith("BOOT-INF/classes/")
                ? name.substring(name.indexOf("/classes/") + "/classes/".length())
                : name;
    }
}
