package io.muster.tls;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The configured origin of a node's credentials: secrets, or files that can change while it runs. */
final class CredentialSource {
    private static final String SECRET = "muster.auth.secret";
    private static final String SECRET_FILE = "muster.auth.secret-file";
    private static final String CERTIFICATE = "muster.tls.certificate";
    private static final String KEY = "muster.tls.key";
    private static final String KEYSTORE = "muster.tls.keystore";
    private static final String CA = "muster.tls.ca";

    private final MusterConfig config;

    CredentialSource(MusterConfig config) {
        this.config = config;
    }

    private Optional<String> value(String key) {
        return config.text(ConfigKeys.named(key));
    }

    boolean isConfigured() {
        return Stream.of(SECRET, SECRET_FILE, CERTIFICATE, KEYSTORE)
                .anyMatch(key -> value(key).isPresent());
    }

    boolean allowsPlain() {
        return config.text(ConfigKeys.TLS_MODE).orElseThrow().equals("optional");
    }

    boolean hasFiles() {
        return value(SECRET).isEmpty();
    }

    /** Reads all configured files, by key. */
    Map<String, CredentialFile> read() throws GeneralSecurityException {
        Map<String, CredentialFile> files = new TreeMap<>();
        for (String key : List.of(SECRET_FILE, CERTIFICATE, KEY, KEYSTORE, CA)) {
            Optional<String> path = value(key);
            if (path.isPresent()) {
                files.put(key, CredentialFile.read(key, path.get()));
            }
        }
        return files;
    }

    /** Creates credentials from the result of {@link #read}. The configuration has checked which keys go together. */
    Credentials parse(Map<String, CredentialFile> files) throws GeneralSecurityException {
        String id = config.node().id();
        char[] password = value("muster.tls.password").orElse("").toCharArray();
        if (!hasFiles()) {
            return SharedSecret.of(Stream.of(SECRET, "muster.auth.secondary-secret")
                    .flatMap(key -> value(key).stream())
                    .toList());
        }
        if (files.containsKey(SECRET_FILE)) {
            return SharedSecret.read(file(files, SECRET_FILE));
        }
        return files.containsKey(KEYSTORE)
                ? PkiCredentials.ofStore(id, file(files, KEYSTORE), files.get(CA), password)
                : PkiCredentials.ofPem(id, file(files, CERTIFICATE), file(files, KEY), file(files, CA), password);
    }

    private static CredentialFile file(Map<String, CredentialFile> files, String key) {
        return Objects.requireNonNull(files.get(key), key);
    }
}
