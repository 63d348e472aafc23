package io.muster.tls;

import io.muster.MusterConfig;
import io.muster.config.ClientIds;
import io.muster.config.SecurityKeys;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The configured origin of a node's credentials: secrets, or files that can change while it runs. */
final class CredentialSource {

    private final MusterConfig config;

    CredentialSource(MusterConfig config) {
        this.config = config;
    }

    boolean isConfigured() {
        return Stream.of(
                        SecurityKeys.SECRET,
                        SecurityKeys.SECRET_FILE,
                        SecurityKeys.TLS_CERTIFICATE,
                        SecurityKeys.TLS_KEYSTORE)
                .anyMatch(key -> config.get(key).isPresent());
    }

    boolean allowsPlain() {
        return config.get(SecurityKeys.TLS_MODE).equals("optional");
    }

    boolean hasFiles() {
        return config.get(SecurityKeys.SECRET).isEmpty();
    }

    /**
     * Reads all configured secret, key and certificate files, and returns them by the name of their configuration key.
     */
    Map<String, CredentialFile> read() throws GeneralSecurityException {
        Map<String, CredentialFile> files = new TreeMap<>();
        for (ConfigKey<Optional<Path>> key : List.of(
                SecurityKeys.SECRET_FILE,
                SecurityKeys.TLS_CERTIFICATE,
                SecurityKeys.TLS_KEY,
                SecurityKeys.TLS_KEYSTORE,
                SecurityKeys.TLS_CA)) {
            Optional<Path> path = config.get(key);
            if (path.isPresent()) {
                files.put(key.name(), CredentialFile.read(key.name(), path.get().toString()));
            }
        }
        return files;
    }

    /**
     * Creates credentials from the files that {@link #read} returned. The combination of settings has already been
     * validated.
     */
    Credentials parse(Map<String, CredentialFile> files) throws GeneralSecurityException {
        String id = ClientIds.nameOf(config.node().id());
        char[] password = config.get(SecurityKeys.TLS_PASSWORD).orElse("").toCharArray();
        if (!hasFiles()) {
            return SharedSecret.of(Stream.of(SecurityKeys.SECRET, SecurityKeys.SECONDARY_SECRET)
                    .flatMap(key -> config.get(key).stream())
                    .toList());
        }
        if (files.containsKey(SecurityKeys.SECRET_FILE.name())) {
            return SharedSecret.read(file(files, SecurityKeys.SECRET_FILE));
        }
        return files.containsKey(SecurityKeys.TLS_KEYSTORE.name())
                ? PkiCredentials.ofStore(
                        id, file(files, SecurityKeys.TLS_KEYSTORE), files.get(SecurityKeys.TLS_CA.name()), password)
                : PkiCredentials.ofPem(
                        id,
                        file(files, SecurityKeys.TLS_CERTIFICATE),
                        file(files, SecurityKeys.TLS_KEY),
                        file(files, SecurityKeys.TLS_CA),
                        password);
    }

    private static CredentialFile file(Map<String, CredentialFile> files, ConfigKey<?> key) {
        return Objects.requireNonNull(files.get(key.name()), key.name());
    }
}
