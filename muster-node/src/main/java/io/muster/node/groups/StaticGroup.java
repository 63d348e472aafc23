package io.muster.node.groups;

/**
 * The catalog's record of a group that builds declare.
 *
 * @param name its name, or an empty text if no build had the group when the catalog adopted it
 * @param term the first term of its generation; for a retired group, that of its successor. Older generations are over
 * @param members the payload of its first entry, or no bytes if it has begun without the catalog
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StaticGroup(int id, String name, long term, State state, byte[] members) {
    /** Whether a group exists. */
    public enum State {
        /** It has begun. A node that lacks it holds up a replacement of machines. */
        ACTIVE,
        /** It had one replica and no code when it was adopted, as after a restore by a later build. */
        UNUSED,
        /** Its data is deleted. */
        RETIRED
    }

    public static StaticGroup retired(int id, String name, long successorTerm) {
        return new StaticGroup(id, name, successorTerm, State.RETIRED, new byte[0]);
    }

    public boolean exists() {
        return state != State.RETIRED;
    }

    /** Returns whether this record comes after another of its group. A delayed or repeated entry does not. */
    boolean follows(StaticGroup earlier) {
        return exists() ? !earlier.exists() && term >= earlier.term : earlier.exists() && term > earlier.term;
    }
}
