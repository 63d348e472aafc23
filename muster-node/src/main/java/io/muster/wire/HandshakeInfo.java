package io.muster.wire;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The part of a handshake that describes a node's data directory and its role in the cluster. Peers record it to detect
 * a node whose data was wiped or rolled back.
 *
 * @param directoryId the random id of its data directory, or 0 if not reported
 * @param starts the number of starts with that directory, including this one; 0 if the node keeps nothing on disk
 * @param address its advertised {@code host:port}, or empty if not reported
 * @param leaderRank its rank as a leader: 0 never, 1 only if no other node leads, and from 2 increasing priority
 * @param requestedAdmission the role that it requests
 * @param membershipVersion the sum over the static groups of the indexes of the committed configurations in its log
 *     that name this directory; 0 if none does
 * @param knowsPeer in a response: whether the sender knows the requester as a member
 * @param members in a response: member addresses, leaders first, as many as fit
 * @param voters in a response: the number of voters if the sender is one, otherwise 0; for a node without a cluster,
 *     the number of initial voters that it expects
 * @param witness whether it stores the log but no state
 * @param peerDirectoryId the directory id that it has recorded for the receiver, or 0; if both sides have recorded
 *     different ids for each other, they belong to different clusters
 * @param labels its current labels
 * @param incarnations those of earlier starts with that directory, newest first, as many as it remembers; a peer
 *     that has met one can tell whether the data is still the same
 * @param commands the numbers of the commands that its build can apply (see
 *     {@link io.muster.spi.CommandHandler#commands}); empty if not reported, as in the response to a probe
 * @param clockMillis its time of day, or 0 if it does not accept {@link DirectCall.Clock}
 * @param traits what it knows of its cluster's origin
 * @param groupTerms in the response to a probe: the terms of its catalog and of its groups that are beyond their
 *     first generation, by id, if they have had a leader
 * @param places the id of the group in which its build keeps each bean or state machine, by the hash of its name
 * @param groups in a probe and its response: a hash of the names of its build's groups, or 0 if not reported
 */
public record HandshakeInfo(
        long directoryId,
        long starts,
        String address,
        int leaderRank,
        Admission requestedAdmission,
        long membershipVersion,
        boolean knowsPeer,
        List<String> members,
        int voters,
        boolean witness,
        long peerDirectoryId,
        List<String> labels,
        List<Long> incarnations,
        Set<Integer> commands,
        long clockMillis,
        ClusterTraits traits,
        Map<Integer, Long> groupTerms,
        Map<Integer, Long> places,
        long groups) {
    /**
     * The maximum number of replicated command types that a node lists as supported in its handshake. The list must fit
     * in the handshake frame.
     */
    public static final int COMMANDS_MAX = 350;

    /**
     * The maximum total length, in characters, of the cluster members' addresses that a node lists in its handshake.
     */
    public static final int MEMBERS_CHARS_MAX = 1024;

    /** The maximum number of groups whose terms a node reports. */
    public static final int ESTABLISHED_MAX = 64;

    private static final int LABELS_CHARS_MAX = 1024;

    /** Whether a node asks in its handshake to join or rejoin the cluster, and in which role. */
    public enum Admission {
        /**
         * The node does not ask to join: it is already a member, or connects only to learn which node listens at an
         * address.
         */
        NOTHING(0),
        /** The node asks to join as a learner. */
        LEARNER(1),
        /** The node asks to join, and to become a voter once it has caught up. */
        VOTER(2),
        /**
         * The node is a member that has lost its data and asks to rejoin. It neither votes nor leads until the leader
         * accepts it back.
         */
        AGAIN(3),
        /**
         * The node asks to join as a learner. It never had a log, but a peer treats it as a member that has lost its
         * data, so it neither votes nor leads until it is admitted.
         */
        LEARNER_ANEW(4),
        /**
         * The node asks to join, and to become a voter once it has caught up. As with {@link #LEARNER_ANEW}, it never
         * had a log, but a peer treats it as a member that has lost its data.
         */
        VOTER_ANEW(5);

        private final int code;

        Admission(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        /**
         * Returns whether the node counts as a member that has lost its data. Such a node must neither vote nor lead
         * until the leader accepts it into the cluster.
         */
        public boolean isQuarantined() {
            return this == AGAIN || isQuarantinedWithoutLog();
        }

        /**
         * Returns whether the node never had a log, although a peer regards it as an existing member that has lost its
         * data.
         */
        public boolean isQuarantinedWithoutLog() {
            return this == LEARNER_ANEW || this == VOTER_ANEW;
        }

        /**
         * Returns whether the node asks to join as a new member. Returns false for an existing member, even one that
         * has lost its data.
         */
        public boolean joins() {
            return this == LEARNER || this == VOTER || isQuarantinedWithoutLog();
        }

        /** Returns whether the node asks to join as a voter. */
        public boolean votes() {
            return this == VOTER || this == VOTER_ANEW;
        }

        /** Returns the constant for a wire code, or {@link #NOTHING} if the code is unknown. */
        static Admission of(long code) {
            for (Admission each : values()) {
                if (each.code == code) {
                    return each;
                }
            }
            return NOTHING;
        }
    }

    /** The placeholder for a handshake that says nothing about the node's data directory or role. */
    public static final HandshakeInfo NONE = new HandshakeInfo(
            0,
            0,
            "",
            1,
            Admission.NOTHING,
            0,
            false,
            List.of(),
            0,
            false,
            0,
            List.of(),
            List.of(),
            Set.of(),
            0,
            ClusterTraits.NONE,
            Map.of(),
            Map.of(),
            0);

    /** Copies the lists and validates the values, which may come from an untrusted peer. */
    public HandshakeInfo {
        members = List.copyOf(members);
        labels = List.copyOf(labels);
        incarnations = List.copyOf(incarnations);
        commands = Set.copyOf(commands);
        groupTerms = Map.copyOf(groupTerms);
        places = Map.copyOf(places);
        int chars = address.length() + members.stream().mapToInt(String::length).sum();
        if (starts < 0
                || leaderRank < 0
                || membershipVersion < 0
                || clockMillis < 0
                || voters < 0
                || chars > MEMBERS_CHARS_MAX + Hello.NAME_MAX) {
            throw new IllegalArgumentException("handshake with " + starts + " starts and " + chars + " characters");
        }
        if (labels.stream().mapToInt(String::length).sum() > LABELS_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "handshake with " + labels.size() + " labels that are too long in total");
        }
        if (commands.size() > COMMANDS_MAX) {
            throw new IllegalArgumentException("handshake with " + commands.size() + " commands");
        }
    }
}
