package io.muster.node;

/**
 * The components of one group that runs on this node.
 *
 * @param driver runs on the event loop
 * @param state is changed by the applier
 * @param handle is used by callers
 * @param watches conditions that callers wait for
 */
record LocalGroup(GroupDriver driver, GroupState state, GroupHandle handle, Watches watches) {}
