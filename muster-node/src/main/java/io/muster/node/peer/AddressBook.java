package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.transport.PeerAddress;
import io.muster.wire.Hello;
import io.muster.wire.NodeKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the network address of each member.
 *
 * <p>Only the log decides who is a member. A configured or probed address outranks the one in the log, which may be
 * old. An address without a node id is probed, and probed again when its node becomes unreachable.
 *
 * <p>The event loop writes the state; any thread may read it.
 */
public final class AddressBook {
    private static final int TOLD_MAX = 256;

    private final long self;
    private final KnownMembers knownMembers;
    private final Map<Long, PeerAddress> named = new ConcurrentHashMap<>();
    // configured without an id
    private final List<PeerAddress> bare = new ArrayList<>();
    // where others have said that members are, while there was need to know that
    private final Set<PeerAddress> told = new LinkedHashSet<>();
    // of the last look-up
    private List<PeerAddress> found = List.of();
    // to be asked for the id of the node there
    private final Set<PeerAddress> asked = new LinkedHashSet<>();
    // whom this node connects with, and until when if they are no members any more
    private Map<Long, PeerAddress> served = Map.of();
    private final Map<Long, Long> leaving = new TreeMap<>();
    // nodes that take this one for a member, and that its log does not know yet: one of them may lead
    private final Map<Long, PeerAddress> newcomers = new TreeMap<>();
    private boolean seeksLeader;
    // connections to be made anew
    private final Set<Long> stale = new TreeSet<>();
    private boolean changed = true;

    /**
     * Knows what is configured.
     *
     * @param joins whether the configured nodes have to be asked first, since this one is no member
     */
    public AddressBook(KnownMembers knownMembers, MusterConfig config, boolean joins) {
        this.self = NodeKey.of(config.node().id());
        this.knownMembers = knownMembers;
        for (MusterConfig.Peer peer : config.peers().list()) {
            if (peer.id() == null || joins) {
                bare.add(PeerAddress.unnamed(peer.host(), peer.port()));
            } else {
                named.put(NodeKey.of(peer.id()), PeerAddress.of(peer.id(), peer.host(), peer.port()));
            }
        }
        asked.addAll(bare);
    }

    /** Whose addresses these are. */
    KnownMembers knownMembers() {
        return knownMembers;
    }

    /**
     * The members have changed.
     *
     * @param grace until when those who are none any more are still served, so that they hear of it
     */
    public void follow(long grace) {
        Set<Long> members = knownMembers.members().keySet();
        newcomers.forEach((key, address) -> {
            if (members.contains(key)) {
                named.putIfAbsent(key, address);
            }
        });
        newcomers.keySet().removeAll(members);
        served.keySet().forEach(key -> leaving.putIfAbsent(key, grace));
        leaving.keySet().removeAll(members);
        changed = true;
    }

    /** All addresses that discovery knows now; those that it knew before and nobody was found at are forgotten. */
    public void lookedUp(List<PeerAddress> addresses) {
        found = List.copyOf(addresses);
        changed |= asked.removeIf(
                address -> !bare.contains(address) && !told.contains(address) && !found.contains(address));
    }

    /** Asks again at addresses behind which nobody is known who can be reached. */
    public void refresh(LongPredicate alive) {
        List<PeerAddress> candidates = new ArrayList<>(bare);
        candidates.addAll(told);
        candidates.addAll(found);
        knownMembers.members().forEach((key, profile) -> {
            PeerAddress logged = logged(profile);
            PeerAddress used = named.get(key);
            if (logged != null && used != null && !used.equals(logged) && !alive.test(key)) {
                candidates.add(PeerAddress.unnamed(logged.host(), logged.port()));
            }
        });
        for (PeerAddress candidate : candidates) {
            boolean known = named.values().stream()
                    .anyMatch(peer -> peer.endpoint().equals(candidate.endpoint()) && alive.test(peer.key()));
            changed |= !known && asked.add(candidate);
        }
    }

    private static @Nullable PeerAddress logged(MemberInfo profile) {
        return profile.address().isEmpty() ? null : PeerAddress.parse(profile.id(), profile.address());
    }

    /**
     * Asks members that are silent and would have to dial this node: one that has a reason not to tells it only to
     * those who ask.
     */
    public void askSilent(LongPredicate alive) {
        ask(key -> key < self && !alive.test(key));
    }

    /**
     * Who leads. Where nobody does, the others are asked for their leader: it may have become a member while this node
     * was away, and whoever leads must be heard whatever the own log says of him (thesis, section 4.1).
     *
     * @param leaders keys of the leaders of all groups, with 0 for a group of which none is known
     */
    public void leadersAre(Set<Long> leaders) {
        seeksLeader = leaders.contains(0L);
        if (seeksLeader) {
            askAll();
        } else {
            changed |= newcomers.keySet().retainAll(leaders);
            if (!lacksAddresses()) {
                told.clear();
            }
        }
    }

    private boolean lacksAddresses() {
        Set<Long> members = knownMembers.members().keySet();
        return members.isEmpty() || members.stream().anyMatch(key -> address(key) == null);
    }

    /** Asks all members, also those that this node talks with: who asks tells at the same time what he wants. */
    public void askAll() {
        ask(key -> key != self);
    }

    private void ask(LongPredicate which) {
        for (long key : knownMembers.members().keySet()) {
            PeerAddress address = address(key);
            if (address != null && which.test(key)) {
                changed |= asked.add(PeerAddress.unnamed(address.host(), address.port()));
            }
        }
    }

    /** A node has answered at an address that had no name. Nobody talks with a node that it does not know. */
    public void identified(PeerAddress at, Hello who) {
        if (!asked.remove(at)) {
            return;
        }
        changed = true;
        Map<Long, MemberInfo> members = knownMembers.members();
        PeerAddress address = PeerAddress.of(who.nodeId(), at.host(), at.port());
        if (members.isEmpty() ? who.passport().knowsYou() : members.containsKey(who.key())) {
            if (told.contains(at)) {
                // what is configured, and works, counts more
                named.putIfAbsent(who.key(), address);
            } else {
                named.put(who.key(), address);
            }
        } else if (seeksLeader && who.passport().knowsYou() && newcomers.size() < TOLD_MAX) {
            newcomers.put(who.key(), address);
        }
        if (seeksLeader || lacksAddresses()) {
            for (String each : who.passport().members()) {
                PeerAddress other = PeerAddress.parse("", each);
                if (other != null && !bare.contains(other) && told.size() < TOLD_MAX) {
                    told.add(other);
                }
            }
        }
    }

    /** Breaks all connections and makes them anew, since there is news to be told in a handshake. */
    public void renewAll() {
        renew(served.keySet());
    }

    /** The same with these nodes. */
    void renew(Collection<Long> keys) {
        stale.addAll(keys);
        changed = true;
    }

    /** All addresses if they have changed since the last call, else null. */
    public @Nullable List<PeerAddress> takeChanged(long now) {
        changed |= leaving.entrySet().removeIf(gone -> {
            boolean over = gone.getValue() - now <= 0;
            if (over) {
                named.remove(gone.getKey());
            }
            return over;
        });
        if (!changed) {
            return null;
        }
        changed = false;
        Map<Long, PeerAddress> next = new TreeMap<>(served);
        next.keySet().retainAll(leaving.keySet());
        Set<Long> members = knownMembers.members().keySet();
        for (long key : members.isEmpty() ? named.keySet() : members) {
            PeerAddress address = address(key);
            if (address != null) {
                next.put(key, address);
            }
        }
        newcomers.forEach(next::putIfAbsent);
        next.keySet().removeAll(stale);
        changed = !stale.isEmpty();
        stale.clear();
        served = next;
        List<PeerAddress> all = new ArrayList<>(next.values());
        all.addAll(asked);
        return all;
    }

    private @Nullable PeerAddress address(long key) {
        PeerAddress known = named.get(key);
        MemberInfo profile = knownMembers.members().get(key);
        return known != null || profile == null ? known : logged(profile);
    }

    @Nullable
    String addressOf(long key) {
        PeerAddress address = address(key);
        return address == null ? null : address.endpoint();
    }
}
