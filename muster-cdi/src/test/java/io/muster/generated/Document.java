package io.muster.generated;

import java.util.LinkedHashMap;
import java.util.Map;

/** A library's JSON class, as the programs of {@link RemediesTest} see it. */
public class Document {
    public final Map<String, Object> members = new LinkedHashMap<>();
}
