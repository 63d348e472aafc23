package io.muster.service.collection.internal;

import io.muster.config.CountLimits;
import io.muster.config.CountLimits.Limit;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Stores, for each restricted collection name, the claims that a node's ticket must have to use it. */
final class Restrictions {
    static final int NAMES_MAX = 10_000;
    static final int CLAIMS_MAX = 16;

    private final Table<String, Rule> rules;
    private final Map<String, List<Claim>> published = new ConcurrentHashMap<>();

    record Claim(String name, String value) {}

    record Rule(List<Claim> claims) {}

    Restrictions(Tables tables) {
        rules = tables.table("restrictions", String.class, Rule.class);
        rules.index((name, _, after) -> published.compute(name, (_, _) -> after == null ? null : after.claims()));
    }

    /** Reports the counts of a member's replica. */
    void watch(CountLimits limits) {
        limits.watch(new Limit("restricted names", NAMES_MAX, true, "call unrestrict"), published::size);
        limits.watchEach(
                new Limit("claims of a name", CLAIMS_MAX, true, "call unrestrict, and require fewer claims"),
                () -> published.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().size())));
    }

    /** Returns the claims that a collection requires. Any thread may call this method. */
    List<Claim> of(String name) {
        return published.getOrDefault(name, List.of());
    }

    /** Caches the claims that the leader has reported for a collection. For clients, which have no replica. */
    void remember(String name, List<Claim> claims) {
        if (published.size() > NAMES_MAX) {
            published.clear();
        }
        published.compute(name, (_, _) -> claims.isEmpty() ? null : claims);
    }

    boolean permit(DataCommand command) {
        return switch (command) {
            case DataCommand.Named named -> of(named.name()).isEmpty();
            case DataCommand.WithClaims with ->
                with.claims().containsAll(of(with.command().name()));
            default -> true;
        };
    }

    DataReply apply(DataCommand.Restrict restrict) {
        List<Claim> claims = new ArrayList<>(of(restrict.name()));
        Claim added = restrict.claim();
        if (added == null) {
            rules.remove(restrict.name());
        } else if (!claims.contains(added)) {
            if (claims.size() >= CLAIMS_MAX || (claims.isEmpty() && rules.size() >= NAMES_MAX)) {
                return new DataReply.Unchanged(null);
            }
            claims.add(added);
            rules.put(restrict.name(), new Rule(claims));
        }
        return new DataReply.Done();
    }
}
