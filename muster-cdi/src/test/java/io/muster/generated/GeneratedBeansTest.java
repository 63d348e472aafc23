package io.muster.generated;

/** Runs generated beans on the portable extension. */
class GeneratedBeansTest extends GeneratedBeansCheck {
    GeneratedBeansTest() {
        super(false, Boolean.getBoolean("muster.deep"));
    }
}
