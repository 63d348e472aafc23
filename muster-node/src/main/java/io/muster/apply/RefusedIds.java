package io.muster.apply;

import io.muster.CommandId;
import io.muster.OverloadedException;

/** A group that can take back the command id of a refused write, which would otherwise keep later results stored. */
public interface RefusedIds {
    /**
     * Releases the id of a write, and returns its refusal with another id for a retry. No attempt under the first id
     * may have reached a log, and none may follow.
     */
    OverloadedException exchangeId(CommandId used, OverloadedException refusal);
}
