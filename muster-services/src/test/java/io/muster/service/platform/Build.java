package io.muster.service.platform;

import java.util.List;

/** What a build of the simulated application does with its optional group. */
enum Build {
    WITHOUT,
    WITH,
    RETIRING;

    static final String ALWAYS = "orders";
    static final String OPTIONAL = "added";

    /** The optional group comes first, so that nothing may rely on the first group having begun. */
    List<String> groups() {
        return this == WITH ? List.of(OPTIONAL, ALWAYS) : List.of(ALWAYS);
    }
}
