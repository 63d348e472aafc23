package io.muster.node.catalog;

import io.muster.node.storage.Generation;
import io.muster.raft.Membership;
import io.muster.raft.Status;

/**
 * What one member stores of a static group, or of the catalog.
 *
 * @param voters the number of voters in the first entry if the log has only that, and otherwise 0
 */
record StoredGroup(int id, long term, Stage stage, int voters) {
    /** How far a group has come, as one member can tell. */
    enum Stage {
        /** The member knows nothing of the group. */
        UNKNOWN,
        /** The member has only the first entry. */
        FIRST_ENTRY,
        /** The group has had a leader, although the member may have none of its entries. */
        LED,
        /** The member has only the first term of a successor. */
        RETIRED
    }

    static StoredGroup of(int id, Status status) {
        return of(id, status.term(), status.last(), status.membership());
    }

    static StoredGroup of(int id, long term, long lastIndex, Membership members) {
        if (lastIndex == 1) {
            return new StoredGroup(
                    id, term, Stage.FIRST_ENTRY, members.electorate().voters().size());
        }
        Stage ofEmptyLog = term <= 1 ? Stage.UNKNOWN : term == Generation.firstTerm(term) ? Stage.RETIRED : Stage.LED;
        return new StoredGroup(id, term, lastIndex == 0 ? ofEmptyLog : Stage.LED, 0);
    }

    /** Returns the first term of the next generation that this member has not taken part in. */
    long successorTerm() {
        return stage == Stage.RETIRED ? term : Generation.successorTerm(term);
    }
}
