package io.muster.inspect;

import java.util.List;

/** A bean that tells the test kit what it has observed in the application's calls. */
public interface TestFindings {
    /** Returns the findings that must fail a test, taking all callers as finished. */
    List<String> failures();
}
