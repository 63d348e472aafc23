package io.muster.generated;

/** Runs generated beans on the extension for CDI Lite. */
class GeneratedLiteBeansTest extends GeneratedBeansCheck {
    GeneratedLiteBeansTest() {
        super(true, Boolean.getBoolean("muster.deep"));
    }
}
