package io.muster.node.storage;

import io.muster.MusterConfig;
import io.muster.node.peer.MemberInfo;
import io.muster.platform.Sha256;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.wire.ClusterId;
import io.muster.wire.NodeKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The ids of the voters that bootstrap a cluster.
 *
 * <p>The first configuration entry holds only these ids, so all of them write the same bytes without communication.
 *
 * @param ids key of each voter and its id, in the order of the ids
 */
public record InitialVoters(Map<Long, String> ids) {
    private static final int VOTERS_MAX = 99;

    /**
     * Sorts the voters by node id. Throws {@link IllegalArgumentException} unless there are between 1 and {@code
     * VOTERS_MAX} voters.
     */
    public InitialVoters {
        TreeMap<String, Long> sorted = new TreeMap<>();
        ids.forEach((key, id) -> sorted.put(id, key));
        if (sorted.isEmpty() || sorted.size() > VOTERS_MAX) {
            throw new IllegalArgumentException(sorted.size() + " voters: a cluster has 1 to " + VOTERS_MAX);
        }
        Map<Long, String> ordered = new java.util.LinkedHashMap<>();
        sorted.forEach((id, key) -> ordered.put(key, id));
        ids = Collections.unmodifiableMap(ordered);
    }

    public static InitialVoters of(Collection<String> names) {
        Map<Long, String> ids = new TreeMap<>();
        for (String name : new TreeSet<>(names)) {
            String other = ids.put(NodeKey.of(name), name);
            if (other != null) {
                throw new IllegalArgumentException(
                        "node ids '" + name + "' and '" + other + "' have the same key; rename one of them");
            }
        }
        return new InitialVoters(ids);
    }

    /**
     * Returns the initial voters according to the settings: this node, and each peer that {@code muster.peers} lists
     * with a node id.
     */
    public static InitialVoters named(MusterConfig config) {
        Stream<String> peers = config.peers().list().stream().flatMap(peer -> Stream.ofNullable(peer.id()));
        return of(Stream.concat(peers, Stream.of(config.node().id())).toList());
    }

    /**
     * Returns whether the settings list every peer with its node id, rather than by address only. Returns false if
     * peers are found through discovery.
     */
    public static boolean allNamed(MusterConfig config) {
        return !config.peers().discovered() && config.peers().list().stream().allMatch(peer -> peer.id() != null);
    }

    /** Returns the configuration that consists of these voters. */
    public Membership membership() {
        List<Membership.Member> members = new ArrayList<>();
        ids.forEach((key, id) -> members.add(new Membership.Member(
                key, Membership.Standing.VOTER, false, MemberInfo.of(id).encode())));
        return Membership.of(members);
    }

    /**
     * Returns the configuration entry that lists these voters. It is stored at index 1 of each Raft log of a new
     * cluster.
     */
    Entry first() {
        return new Entry(1, 1, EntryKind.CONFIG, membership().encode());
    }

    /** Derives the cluster id from the name and the voters, so that all initial voters compute the same one. */
    public ClusterId clusterId(String clusterName) {
        MessageDigest sha = Sha256.newDigest();
        add(sha, clusterName);
        ids.values().forEach(id -> add(sha, id));
        ByteBuffer digest = ByteBuffer.wrap(sha.digest());
        return new ClusterId(digest.getLong(), digest.getLong());
    }

    private static void add(MessageDigest sha, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        sha.update(ByteBuffer.allocate(4).putInt(0, bytes.length));
        sha.update(bytes);
    }
}
