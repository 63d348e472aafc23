package io.muster.testing.sim;

/** One direction between two simulated nodes, with its current faults. */
final class SimLink {
    /** One direction of one connection, in which frames queue behind those in flight. */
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
