package io.muster.bytecode;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Tells the files of Muster's libraries from those of an application, which may lie below {@code io.muster} too. */
final class MusterFiles {
    /** One class of each library, with the pattern of that library's files. */
    private static final Map<String, Pattern> LIBRARIES = Map.ofEntries(
            library("raft/Role", "raft/.*"),
            library(
                    "Group",
                    "[^/]+|(apply|auth|bytecode|codec|codes|config|discovery|duty|heap|inspect|internal|json|log"
                            + "|node|options|platform|question|read|record|release|scope|snapshot|spi|status|tls"
                            + "|transport|wire)/.*"),
            library("cdi/Replicated", "cdi/.*"),
            library("service/Service", "(service|sql)/.*"),
            library("testing/SimCluster", "testing/.*"),
            library("mvstore/MvStorage", "mvstore/.*"),
            library("temporal/TemporalProvider", "temporal/.*"),
            library("serializer/eclipse/Graph", "serializer/.*"));

    private static final String ROOT = "io/muster/";

    private MusterFiles() {}

    private static Map.Entry<String, Pattern> library(String marker, String files) {
        return Map.entry(ROOT + marker, Pattern.compile(ROOT + "(" + files + ")"));
    }

    /** Returns the internal name of a class that accompanies a file if that file is Muster's. */
    static Optional<String> marker(String file) {
        return file.startsWith(ROOT)
                ? LIBRARIES.entrySet().stream()
                        .filter(library -> library.getValue().matcher(file).matches())
                        .map(Map.Entry::getKey)
                        .findAny()
                : Optional.empty();
    }

    /** Returns whether a file is Muster's. {@code archive} accepts the names of the files in the same archive. */
    static boolean contains(String file, Predicate<String> archive) {
        return marker(file).filter(marker -> archive.test(marker + ".class")).isPresent();
    }

    /** Returns whether file names are those of exactly one Muster library. A jar with Muster shaded in has several. */
    static boolean isLibrary(Set<String> names) {
        return LIBRARIES.keySet().stream()
                                .filter(marker -> names.contains(marker + ".class"))
                                .count()
                        == 1
                && names.stream().allMatch(name -> !ContentRules.isClass(name) || name.startsWith(ROOT));
    }
}
