package io.muster.testing.checker;

import java.util.LinkedHashMap;
import java.util.Map;

/** A bounded map that keeps only its newest entries, for facts that are needed only for a short time. */
final class Recent<T> extends LinkedHashMap<Long, T> {
    private static final long serialVersionUID = 1L;
    private static final int KEPT = 4096;

    @Override
    protected boolean removeEldestEntry(Map.Entry<Long, T> eldest) {
        return size() > KEPT;
    }
}
