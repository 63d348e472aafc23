package io.muster.generated;

import io.muster.testing.scale.SeedRange;

/** Runs generated beans on the extension for CDI Lite. */
class GeneratedLiteBeansTest extends GeneratedBeansCheck {
    GeneratedLiteBeansTest() {
        super(true, SeedRange.of(25, 1_000));
    }
}
