package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that spreads leaders. */
final class LeaderKeys {
    static final ConfigKeys.Key BALANCE = new ConfigKeys.Key(
            "muster.leadership.balance",
            ConfigKeys.Type.CHOICE,
            0,
            0,
            List.of("true", "false"),
            ConfigKeys.Default.of("true"),
            "Whether a node transfers groups to a peer of equal priority that leads at least five fewer (and 5% fewer)."
                    + " Shards are spread by weight instead.");

    private LeaderKeys() {}
}
