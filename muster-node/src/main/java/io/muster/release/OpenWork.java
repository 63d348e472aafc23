package io.muster.release;

/**
 * The open executions of workflows and jobs in a node's replicas. The test kit replays them through this interface,
 * because it does not depend on the services.
 */
public interface OpenWork {

    /** Receives one call for each execution. */
    interface Listener {
        /** Reports an execution that this node's code has replayed successfully. */
        void replayed();

        /** Reports a difference that does not stop an execution which could continue before. */
        void warning(String type, String key, String difference);

        /** Reports an execution that this node's code cannot continue. */
        void failed(String type, String key, String difference);
    }

    /** Replays each execution with this node's code, without effects and without a leader. */
    void replay(Listener listener);
}
