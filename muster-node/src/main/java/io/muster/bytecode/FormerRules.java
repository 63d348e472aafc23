package io.muster.bytecode;

import java.util.regex.Pattern;

/**
 * Decides which files belonged to a release in the versions of Muster whose releases cover no properties. A node needs
 * these rules to recognize its own build in a release of such a version, so they must not change.
 */
final class FormerRules {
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

    private FormerRules() {}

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
}
