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
 * <p>Only the log decides who is a member. A configured or probed address takes precedence over the one in the log,
 * which may be old. An address without a node id is probed with a short connection to learn the id, and probed again
 * when its node becomes unreachable.
 *
 * <p>The event loop writes the state; any thread may read it.
 */
public final class AddressBook {
    private static final int REPORTED_MAX = 256;

    private final long self;
    private final KnownMembers knownMembers;
    private final Map<Long, PeerAddress> named = new ConcurrentHashMap<>();
    // Addresses configured without a node id.
    private final List<PeerAddress> withoutId = new ArrayList<>();
    // Member addresses that peers have reported.
    private final Set<PeerAddress> reported = new LinkedHashSet<>();
    // The addresses to which members say that they have moved, until a probe confirms them.
    private final Map<Long, PeerAddress> moved = new TreeMap<>();
    // The result of the last discovery lookup.
    private List<PeerAddress> found = List.of();
    // Addresses to probe for their node id.
    private final Set<PeerAddress> asked = new LinkedHashSet<>();
    // The addresses of the peers that the transport was last told to connect to, by node key.
    private Map<Long, PeerAddress> served = Map.of();
    private final Map<Long, Long> leaving = new TreeMap<>();
    // The addresses of nodes that know this node as a member, but that the local log does not list yet, by node key.
    // The current leader may be such a node, so this node connects to them as well.
    private final Map<Long, PeerAddress> unlistedPeers = new TreeMap<>();
    private boolean seeksLeader;
    // Peers to reconnect to.
    private final Set<Long> stale = new TreeSet<>();
    private boolean changed = true;

    /**
     * Creates an address book from the configured peers.
     *
     * @param joins whether this node is not a member yet, and so must probe the peers first
     */
    public AddressBook(KnownMembers knownMembers, MusterConfig config, boolean joins) {
        this.self = NodeKey.of(config.node().id());
        this.knownMembers = knownMembers;
        for (MusterConfig.Peer peer : config.peers().list()) {
            if (peer.id() == null || joins) {
                withoutId.add(PeerAddress.unnamed(peer.host(), peer.port()));
            } else {
                named.put(NodeKey.of(peer.id()), PeerAddress.of(peer.id(), peer.host(), peer.port()));
            }
        }
        asked.addAll(withoutId);
    }

    KnownMembers knownMembers() {
        return knownMembers;
    }

    /**
     * Updates the set of peer addresses to connect to, after members have been added to or removed from the cluster.
     *
     * @param grace the time until which removed members stay connected, so that they learn of their removal
     */
    public void follow(long grace) {
        Set<Long> members = knownMembers.members().keySet();
        unlistedPeers.forEach((key, address) -> {
            if (members.contains(key)) {
                named.putIfAbsent(key, address);
            }
        });
        unlistedPeers.keySet().removeAll(members);
        served.keySet().forEach(key -> leaving.putIfAbsent(key, grace));
        leaving.keySet().removeAll(members);
        changed = true;
    }

    /**
     * Replaces the list of peer addresses that discovery has found. An address that is no longer discovered, configured
     * or reported by a peer is not contacted again.
     */
    public void lookedUp(List<PeerAddress> addresses) {
        found = List.copyOf(addresses);
        changed |= asked.removeIf(address -> !withoutId.contains(address)
                && !reported.contains(address)
                && !found.contains(address)
                && !moved.containsValue(address));
    }

    /**
     * Schedules a probe of a member's new address. A member whose node key is higher than this node's does not open the
     * connection itself.
     */
    public void onMoved(long key, String advertised) {
        PeerAddress address = PeerAddress.parse("", advertised);
        if (address != null) {
            PeerAddress earlier = moved.put(key, address);
            changed |= earlier != null && !earlier.equals(address) && asked.remove(earlier);
            changed |= asked.add(address);
        }
    }

    /**
     * Schedules a probe of each configured, reported or discovered address at which no reachable node is known. A probe
     * is a short connection that asks which node listens at the address.
     */
    public void refresh(LongPredicate alive) {
        List<PeerAddress> candidates = new ArrayList<>(withoutId);
        candidates.addAll(reported);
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
     * Schedules a probe, which is a short test connection, of each unreachable member whose node key is lower than this
     * node's key. The node with the lower key opens the regular connection. Without a probe, this node would therefore
     * never learn why such a member refuses to connect.
     */
    public void probeUnreachable(LongPredicate alive) {
        ask(key -> key < self && !alive.test(key));
    }

    /**
     * Records the current leaders. If any group has no known leader, asks all members for the addresses that they know.
     *
     * <p>The leader may have joined the cluster while this node was down. This node must then connect to the leader
     * even though the local log does not list the leader as a member (Raft thesis, section 4.1).
     *
     * @param leaders keys of the leaders of all groups, with 0 for a group of which none is known
     */
    public void leadersAre(Set<Long> leaders) {
        seeksLeader = leaders.contains(0L);
        if (seeksLeader) {
            probeAll();
        } else {
            changed |= unlistedPeers.keySet().retainAll(leaders);
            if (!lacksAddresses()) {
                reported.clear();
            }
        }
    }

    private boolean lacksAddresses() {
        Set<Long> members = knownMembers.members().keySet();
        return members.isEmpty() || members.stream().anyMatch(key -> address(key) == null);
    }

    /**
     * Schedules a probe, which is a short connection for one handshake, of every other member. The handshake of a probe
     * delivers this node's request to join the cluster, so members that are already connected are probed too.
     */
    public void probeAll() {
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

    /**
     * Records which node answered at a probed address. The transport needs a node's id to open a regular connection, so
     * an address without an id becomes usable only after this call.
     */
    public void identified(PeerAddress at, Hello who) {
        if (!asked.remove(at)) {
            return;
        }
        changed = true;
        Map<Long, MemberInfo> members = knownMembers.members();
        PeerAddress address = PeerAddress.of(who.nodeId(), at.host(), at.port());
        if (members.isEmpty() ? who.info().knowsPeer() : members.containsKey(who.key())) {
            if (!moved.remove(who.key(), at) && reported.contains(at)) {
                // A working configured address takes precedence.
                named.putIfAbsent(who.key(), address);
            } else {
                named.put(who.key(), address);
            }
        } else if (seeksLeader && who.info().knowsPeer() && unlistedPeers.size() < REPORTED_MAX) {
            unlistedPeers.put(who.key(), address);
        }
        if (seeksLeader || lacksAddresses()) {
            for (String each : who.info().members()) {
                PeerAddress other = PeerAddress.parse("", each);
                if (other != null && !withoutId.contains(other) && reported.size() < REPORTED_MAX) {
                    reported.add(other);
                }
            }
        }
    }

    /**
     * Reconnects to all peers. The new handshakes tell them of a change in this node, such as the loss or return of its
     * right to vote.
     */
    public void renewAll() {
        renew(served.keySet());
    }

    /**
     * Schedules the connections to the given peers to be closed and opened again, so that new handshakes take place.
     */
    void renew(Collection<Long> keys) {
        stale.addAll(keys);
        changed = true;
    }

    /** Returns all addresses to connect to or probe if they have changed since the last call; otherwise null. */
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
        unlistedPeers.forEach(next::putIfAbsent);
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
