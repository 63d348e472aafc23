package io.muster.testing.host;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The class loader of one simulated application. It defines no classes, and hides Helidon's HTTP server and everything
 * that registers with it from the container.
 */
final class ApplicationLoader extends ClassLoader {
    private static final String EXTENSIONS = "META-INF/services/jakarta.enterprise.inject.spi.Extension";

    /**
     * Matches the class names of the Helidon CDI extensions that a simulated application must not load. The application
     * has no HTTP server, and every Helidon extension except the one for configuration depends on that server. Fault
     * tolerance, for example, needs the server's metrics.
     */
    private static final Pattern OF_SERVER =
            Pattern.compile("^\\s*io\\.helidon\\.microprofile\\.(?!config\\.)", Pattern.MULTILINE);

    ApplicationLoader(ClassLoader common) {
        super(common);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        Enumeration<URL> all = super.getResources(name);
        if (!name.equals(EXTENSIONS)) {
            return all;
        }
        List<URL> kept = new ArrayList<>();
        for (URL file : Collections.list(all)) {
            try (InputStream in = file.openStream()) {
                String extensions = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                if (!OF_SERVER.matcher(extensions).find()) {
                    kept.add(file);
                }
            }
        }
        return Collections.enumeration(kept);
    }
}
