package io.muster.transport;

import java.time.Duration;

/**
 * The timeouts and intervals of connections.
 *
 * @param heartbeat the interval of pings on an idle connection; default 300 ms
 * @param election a connection on which nothing arrives for this long is closed; default 3 s
 * @param connect longest time for a connect or a look-up of a host name; default 1 s
 * @param handshake longest time from the connection to the end of the handshake; default 2 s
 * @param backoffMin first pause before dialling again; default 50 ms
 * @param backoffMax longest pause before dialling again; default 2 s
 */
public record LinkTiming(
        Duration heartbeat,
        Duration election,
        Duration connect,
        Duration handshake,
        Duration backoffMin,
        Duration backoffMax) {
    /**
     * The default timing of connections: a ping interval of 300 ms, an idle timeout of 3 s and a handshake timeout of 2
     * s.
     */
    public static final LinkTiming DEFAULT = of(Duration.ofMillis(300), Duration.ofSeconds(3), Duration.ofSeconds(2));

    /**
     * Checks that the durations are positive, that the ping interval is below the idle timeout, and that the minimum
     * back-off does not exceed the maximum.
     */
    public LinkTiming {
        boolean positive =
                isPositive(heartbeat) && isPositive(connect) && isPositive(handshake) && isPositive(backoffMin);
        if (!positive || election.compareTo(heartbeat) <= 0 || backoffMax.compareTo(backoffMin) < 0) {
            throw new IllegalArgumentException("link timing needs positive times, heartbeat < election timeout and"
                    + " minimum <= maximum backoff: heartbeat=" + heartbeat + " election=" + election + " connect="
                    + connect + " handshake=" + handshake + " backoff=" + backoffMin + ".." + backoffMax);
        }
    }

    /**
     * Returns a timing with the given ping interval, idle timeout and handshake timeout, and the default connect
     * timeout and back-off.
     */
    public static LinkTiming of(Duration heartbeat, Duration election, Duration handshake) {
        return new LinkTiming(
                heartbeat, election, Duration.ofSeconds(1), handshake, Duration.ofMillis(50), Duration.ofSeconds(2));
    }

    private static boolean isPositive(Duration duration) {
        return duration.compareTo(Duration.ZERO) > 0;
    }
}
