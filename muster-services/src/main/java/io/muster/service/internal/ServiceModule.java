package io.muster.service.internal;

import io.muster.MusterNode;
import io.muster.spi.CommandHandler;
import java.util.Map;

/** The groups and drivers of one service, for one start of a node. */
public interface ServiceModule {
    /** Returns the handler of each group by name, in a stable order. */
    Map<String, CommandHandler> handlers();

    /** Starts the drivers without waiting for a leader. */
    void start(MusterNode node);

    /** Ends the work of this node within a bounded time, while the node still runs. */
    void stop();
}
