package io.muster.transport;

/** The handler attached to a selection key, called when its channel is ready. */
interface SelectionHandler {
    /** The selector found something to do. */
    void ready();
}
