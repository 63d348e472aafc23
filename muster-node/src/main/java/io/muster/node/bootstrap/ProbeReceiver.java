package io.muster.node.bootstrap;

import io.muster.raft.Message;
import io.muster.transport.DisconnectReason;
import io.muster.transport.Transport;
import io.muster.wire.Call;

/** A receiver for a node without an open log. It learns from handshakes alone, and ignores all other traffic. */
interface ProbeReceiver extends Transport.Receiver {
    @Override
    default void onMessage(Message message) {}

    @Override
    default void onCall(long peer, Call call) {}

    @Override
    default void onConnected(long peer) {}

    @Override
    default void onDisconnected(long peer, DisconnectReason reason) {}
}
