package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.NodeKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** What the nodes say of themselves, this one included; of the others what they have said last. On any thread. */
public final class PeerAttributes {
    private final MusterConfig config;
    private final long self;
    private final Set<Integer> commands;
    private final Map<Long, HandshakeInfo> said = new ConcurrentHashMap<>();
    // whose build knows other commands than this one, and which of this one it lacks
    private final Map<Long, Set<Integer>> lacking = new ConcurrentHashMap<>();

    /**
     * Nobody has spoken yet.
     *
     * @param commands that this build can apply
     */
    PeerAttributes(MusterConfig config, Set<Integer> commands) {
        this.config = config;
        this.commands = commands;
        this.self = NodeKey.of(config.node().id());
    }

    public void note(long key, HandshakeInfo shown) {
        said.put(key, shown);
        // a witness applies nothing
        if (shown.witness() || commands.isEmpty() || shown.commands().equals(commands)) {
            lacking.remove(key);
        } else {
            // who says nothing may know all of them, and more than this node does
            Set<Integer> unknown = shown.commands().isEmpty() ? new TreeSet<>() : new TreeSet<>(commands);
            unknown.removeAll(shown.commands());
            lacking.put(key, unknown);
        }
    }

    void forget(long key) {
        said.remove(key);
        lacking.remove(key);
    }

    /** What this build can apply. */
    Set<Integer> commands() {
        return commands;
    }

    /**
     * Who cannot apply a command, this node included.
     *
     * @param command its number
     * @param nameOf tells the id of a member, and null of somebody who is none any more
     * @return its id; null if all can
     */
    public @Nullable String whoLacks(int command, LongFunction<@Nullable String> nameOf) {
        if (command == 0 || lacking.isEmpty()) {
            return null;
        }
        if (!commands.contains(command)) {
            return config.node().id();
        }
        return lacking.entrySet().stream()
                .filter(each -> each.getValue().contains(command))
                .map(each -> nameOf.apply(each.getKey()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether some nodes run another version than this one. */
    public boolean isMixed() {
        return !lacking.isEmpty();
    }

    /** Whether a node does, as far as it has spoken. */
    public boolean differs(long key) {
        return lacking.containsKey(key);
    }

    /** What a peer has said last, null if it has not spoken. */
    public @Nullable HandshakeInfo of(long key) {
        return said.get(key);
    }

    /** Where a node may be dialled, empty if it has not spoken. */
    public String address(long key) {
        HandshakeInfo last = said.get(key);
        return key == self ? config.node().advertise() : last == null ? "" : last.address();
    }

    /** How an operator has labelled a node; none if it has not spoken. */
    public Set<String> labels(long key) {
        HandshakeInfo last = said.get(key);
        return Set.copyOf(key == self ? config.node().labels() : last == null ? List.of() : last.labels());
    }

    /** Whether a peer has lost data and does not know yet that it was taken in again: it would give no vote. */
    public boolean isQuarantined(long key) {
        HandshakeInfo last = said.get(key);
        return last != null && last.wish().again();
    }

    /** Whether a node may lead, as far as it has spoken. */
    public boolean mayLead(long key) {
        HandshakeInfo last = said.get(key);
        return key == self ? config.leadership().patience() > 0 : last == null || last.leads() > 0;
    }

    /** Whether a node keeps no state; as it stands in the log if it has not spoken. */
    public boolean witness(long key, MemberInfo logged) {
        HandshakeInfo last = said.get(key);
        return key == self ? config.membership().witness() : last == null ? logged.witness() : last.witness();
    }

    /** How much a peer wants to lead, as {@link MusterConfig.Leadership#eagerness()}; 0 if it has not spoken. */
    public int eagerness(long key) {
        HandshakeInfo last = said.get(key);
        return last == null ? 0 : last.leads();
    }
}
