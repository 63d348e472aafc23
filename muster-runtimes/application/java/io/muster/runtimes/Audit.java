package io.muster.runtimes;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;

/** A replicated bean in a second group, which has a readiness check of its own. */
@Replicated(group = "audit")
public class Audit {
    private int notes;

    @Write
    public int note() {
        return ++notes;
    }
}
