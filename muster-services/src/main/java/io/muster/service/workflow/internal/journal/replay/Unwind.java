package io.muster.service.workflow.internal.journal.replay;

/** Ends the thread of a replay. The replay refuses all further calls, so catching this error changes no journal. */
public final class Unwind extends Error {
    private static final long serialVersionUID = 1L;

    Unwind() {
        super("the workflow is suspended and will be replayed; do not catch this error", null, false, false);
    }
}
