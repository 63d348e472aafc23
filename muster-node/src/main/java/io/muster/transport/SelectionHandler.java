package io.muster.transport;

/** The handler attached to a selection key, called when its channel is ready. */
interface SelectionHandler {
    /** Performs the I/O operations for which the selector has found the channel ready. */
    void ready();
}
