package io.muster.wire;

import java.util.List;
import java.util.Set;

/**
 * What a node says in a handshake of its data and of its place in the cluster. Its peers remember the data: so they see
 * whether it still knows what it has acknowledged (faults F12 and F13).
 *
 * @param data random number of its data directory, 0 if it says nothing of it
 * @param starts how often that directory was started, this time included; 0 if the node keeps nothing on disk
 * @param address {@code host:port} at which it may be dialled, empty if it does not say
 * @param leads how much it wants to lead: 0 not at all, 1 only if nobody else does, from 2 on the more the more
 * @param wish what it wants to become
 * @param namedAt how new the committed configurations in its own log are that name these data, as the sum of their
 *     indexes over all groups; 0 if none does
 * @param knowsYou in an answer: whether the asking node is a member as far as this one knows
 * @param members in an answer: where members may be dialled, the leaders first, as many as fit
 * @param voters in an answer: how many members vote if this one does, else 0; of a node without a cluster, how many it
 *     would found one with
 * @param witness whether it keeps the log without the state
 * @param yourData number of the data by which it knows whom it speaks to, 0 if it does not know them: if both sides
 *     know each other by other data, they belong to two clusters
 * @param labels words that its operator has given it, for others to pick members by
 * @param lives numbers of the processes of earlier starts of that directory, the last one first, as many as it
 *     remembers: whoever has met one of them sees whether these are still the same data
 * @param commands numbers of the commands that its build can apply, see {@link io.muster.spi.CommandHandler#commands};
 *     empty if it does not say, as in an answer to whoever only asks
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
        Set<Integer> commands) {
    /** Most commands that a node tells of: so many fit into a handshake beside all else, but for {@link #members}. */
    public static final int COMMANDS_MAX = 350;

    /** Longest sum of the addresses of members, in characters. */
    public static final int MEMBERS_CHARS_MAX = 1024;

    private static final int LABELS_CHARS_MAX = 1024;

    /** What a node wants of the members. */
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
            0, 0, "", 1, Wish.NOTHING, 0, false, List.of(), 0, false, 0, List.of(), List.of(), Set.of());

    /** Copies the lists; checks what strangers say. */
    public HandshakeInfo {
        members = List.copyOf(members);
        labels = List.copyOf(labels);
        lives = List.copyOf(lives);
        commands = Set.copyOf(commands);
        int chars = address.length() + members.stream().mapToInt(String::length).sum();
        if (starts < 0 || leads < 0 || namedAt < 0 || voters < 0 || chars > MEMBERS_CHARS_MAX + Hello.NAME_MAX) {
            throw new IllegalArgumentException("passport with " + starts + " starts and " + chars + " characters");
        }
        if (labels.stream().mapToInt(String::length).sum() > LABELS_CHARS_MAX) {
            throw new IllegalArgumentException("passport with " + labels.size() + " labels, too long together");
        }
        if (commands.size() > COMMANDS_MAX) {
            throw new IllegalArgumentException("passport with " + commands.size() + " commands");
        }
    }
}
