package io.muster.cdi.docs;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the repository root. */
final class Checkout {
    /** Root of the checkout. */
    static final Path ROOT = root();

    private Checkout() {}

    private static Path root() {
        Path at = Path.of("").toAbsolutePath();
        while (!Files.exists(at.resolve(".ci/run"))) {
            at = at.getParent();
        }
        return at;
    }
}
