package io.muster.wire;

import java.util.List;
import java.util.Set;

/**
 * The part of a handshake that describes a node's data directory and its role in the cluster. Peers record it to detect
 * a node whose data was wiped or rolled back.
 *
 * @param data the random id of its data directory, or 0 if not reported
 * @param starts the number of starts with that directory, including this one; 0 if the node keeps nothing on disk
 * @param address its advertised {@code host:port}, or empty if not reported
 * @param leads its rank as a leader: 0 never, 1 only if no other node leads, and from 2 increasing priority
 * @param wish the role that it requests
 * @param namedAt the sum over all groups of the indexes of the committed configurations in its log that name this
 *     directory; 0 if none does
 * @param knowsYou in a response: whether the sender knows the requester as a member
 * @param members in a response: member addresses, leaders first, as many as fit
 * @param voters in a response: the number of voters if the sender is one, otherwise 0; for a node without a cluster,
 *     the number of initial voters that it expects
 * @param witness whether it stores the log but no state
 * @param yourData the directory id that it has recorded for the receiver, or 0; if both sides have recorded different
 *     ids for each other, they belong to different clusters
 * @param labels its configured labels
 * @param lives the incarnations of earlier starts with that directory, newest first, as many as it remembers; a peer
 *     that has met one can tell whether the data is still the same
 * @param commands the numbers of the commands that its build can apply (see
 *     {@link io.muster.spi.CommandHandler#commands}); empty if not reported, as in the response to a probe
 * @param requests whether it accepts {@link DirectCall.Request}
 * @param clockMillis its time of day, or 0 if it does not accept {@link DirectCall.Clock}
 */
public record HandshakeInfo(
        long data,
        long starts,
        String address,
        int leads,
        Wish wish,
        long namedAt,
        boolean knowsYou,
        List<String> members,
        int voters,
        boolean witness,
        long yourData,
        List<String> labels,
        List<Long> lives,
        Set<Integer> commands,
        boolean requests,
        long clockMillis) {
    /** Most commands that a node tells of: so many fit into a handshake beside all else, but for {@link #members}. */
    public static final int COMMANDS_MAX = 350;

    /** Longest sum of the addresses of members, in characters. */
    public static final int MEMBERS_CHARS_MAX = 1024;

    private static final int LABELS_CHARS_MAX = 1024;

    /** The membership that a node requests. */
    public enum Wish {
        /** Nothing: it is a member, or only asks who is there. */
        NOTHING(0),
        /** To receive the log. */
        LEARNER(1),
        /** To receive the log, and to vote as soon as it holds it. */
        VOTER(2),
        /** To be taken in again: it has lost data, and neither votes nor leads before that. */
        AGAIN(3),
        /**
         * To receive the log: it has never had one, and was taken for a member that has lost its own. Neither votes nor
         * leads before that.
         */
        LEARNER_ANEW(4),
        /** The same, and to vote as soon as it holds the log. */
        VOTER_ANEW(5);

        private final int code;

        Wish(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        /**
         * Whether it has lost data, or was told so.
         *
         * @return true for those that have no say before they are taken in
         */
        public boolean again() {
            return this == AGAIN || anew();
        }

        /**
         * Whether it was told so, and has never been a member with the data that it has.
         *
         * @return true for those that join all the same
         */
        public boolean anew() {
            return this == LEARNER_ANEW || this == VOTER_ANEW;
        }

        /**
         * Whether it wants to be taken in by groups that it is no member of.
         *
         * @return false for members, also for those that have lost their data
         */
        public boolean joins() {
            return this == LEARNER || this == VOTER || anew();
        }

        /**
         * Whether it wants to vote one day.
         *
         * @return false for learners, and for who wants nothing
         */
        public boolean votes() {
            return this == VOTER || this == VOTER_ANEW;
        }

        /** What a later version wishes is nothing to this one. */
        static Wish of(long code) {
            for (Wish each : values()) {
                if (each.code == code) {
                    return each;
                }
            }
            return NOTHING;
        }
    }

    /** What a node says that has nothing to say. */
    public static final HandshakeInfo NONE = new HandshakeInfo(
            0, 0, "", 1, Wish.NOTHING, 0, false, List.of(), 0, false, 0, List.of(), List.of(), Set.of(), false, 0);

    /** Copies the lists; checks what strangers say. */
    public HandshakeInfo {
        members = List.copyOf(members);
        labels = List.copyOf(labels);
        lives = List.copyOf(lives);
        commands = Set.copyOf(commands);
        int chars = address.length() + members.stream().mapToInt(String::length).sum();
        if (starts < 0
                || leads < 0
                || namedAt < 0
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
