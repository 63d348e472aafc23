package io.muster.node.divergence;

import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** The state of one replica, as the divergence checks use it. */
public interface ComparedState {
    CommandHandler handler();

    /** Returns the members as of the last applied entry. */
    Payload members();

    /** Returns the index of the last entry in the state, also in the middle of a batch. */
    long lastIndex();

    /** Writes the state in the format of a snapshot. */
    void save(OutputStream out) throws IOException;

    /** Replaces the state by a peer's and applies the entries that follow it, without letting a reader in between. */
    void reinstall(InputStream snapshot, List<Entry> later) throws IOException;
}
