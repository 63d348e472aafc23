package io.muster.bytecode;

import java.util.regex.Pattern;

/** Decides which files belong to a release. A name is relative to its jar or directory. */
final class ContentRules {
    private static final Pattern BUILD_METADATA = Pattern.compile("(META-INF/)?(git|build-info)\\.properties"
            + "|META-INF/(MANIFEST\\.MF|INDEX\\.LIST|jandex\\.idx|maven/.*/pom\\.(xml|properties))"
            + "|META-INF/(SIG-[^/]*|[^/]*\\.(SF|RSA|DSA|EC))|(BOOT|WEB)-INF/(classpath|layers)\\.idx");

    /** Matches the paths from which runtimes read properties. */
    private static final Pattern PROPERTIES = Pattern.compile("META-INF/microprofile-config(-[\\w-]+)?\\.properties"
            + "|(application(-(dev|test|prod))?|(mp-)?meta-config)\\.(properties|ya?ml|json|conf)|\\.env");

    private static final Pattern OTHER_CONFIGURATION = Pattern.compile("(muster|logging)\\.properties"
            + "|(log4j2?|logback)(-test)?\\.(properties|ya?ml|jso?n|xml|groovy)|(key|trust)store\\.(p12|jks)");

    private static final Pattern KEYS_AND_LOGS = Pattern.compile(
            ".*\\.(p12|pfx|jks|jceks|keystore|truststore|pem|crt|cer|der|key|log(\\.[\\d.-]+)?(\\.gz|\\.lck)?)");

    /** Matches the files that many jars have. No code reads only the first, so their order does not matter. */
    private static final Pattern IN_MANY_JARS =
            Pattern.compile("(?i)(META|OSGI)-INF/.*|.*module-info\\.class|(about|licen[cs]e|notice|readme)[^/]*");

    private ContentRules() {}

    /** Returns whether a file counts even if no write names it. */
    static boolean counts(String name) {
        return name.endsWith(".class")
                || !(BUILD_METADATA.matcher(name).matches()
                        || holdsProperties(name)
                        || OTHER_CONFIGURATION.matcher(name).matches());
    }

    /** Returns whether a runtime reads the application's properties from a file. */
    static boolean holdsProperties(String name) {
        return PROPERTIES.matcher(name).matches();
    }

    /** Returns whether a file is a key, a certificate or a log, of which each node usually has its own. */
    static boolean isKeyOrLog(String name) {
        return KEYS_AND_LOGS.matcher(name).matches();
    }

    /** Returns whether Quarkus generates a class path entry, which then differs between builds of one source. */
    static boolean isGenerated(String fileName) {
        return fileName.equals("generated-bytecode.jar") || fileName.equals("quarkus-application.dat");
    }

    /** Returns whether a file is a class. Descriptors of modules and packages, and versioned classes, are not. */
    static boolean isClass(String name) {
        return name.endsWith(".class") && name.indexOf('-') < 0;
    }

    /** Returns whether it matters which of several files with a name comes first on the class path. */
    static boolean firstWins(String name) {
        return !IN_MANY_JARS.matcher(name).matches();
    }

    /** Returns a name as the loader of a web archive or of an executable jar sees it. */
    static String withoutClassesPrefix(String name) {
        return name.startsWith("WEB-INF/classes/") || name.startsWith("BOOT-INF/classes/")
                ? name.substring(name.indexOf("/classes/") + "/classes/".length())
                : name;
    }
}
