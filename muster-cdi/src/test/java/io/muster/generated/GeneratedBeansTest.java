package io.muster.generated;

import io.muster.testing.scale.SeedRange;

/** Runs generated beans on the portable extension. */
class GeneratedBeansTest extends GeneratedBeansCheck {
    GeneratedBeansTest() {
        super(false, SeedRange.of(25, 1_000));
    }
}
