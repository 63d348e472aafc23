package io.muster.testing.sim;

/** One direction between two simulated nodes, with its current faults. */
final class SimLink {
    /**
     * The transmission state of one direction of a simulated connection: how many frames are in flight, when the next
     * one can be sent, and when the last one arrives.
     */
    static final class Stream {
        long freeAt;
        long lastArrival;
        int underWay;
    }

    boolean cut;
    long extraDelay;
    long bytesPerMilli;
    long cloggedUntil;
    long lastHeard;
    final Stream[] streams = {new Stream(), new Stream()};
    final long[] lastNotice = new long[SimNetwork.LANES];

    void heal() {
        cut = false;
        extraDelay = 0;
        bytesPerMilli = 0;
        cloggedUntil = 0;
    }
}
