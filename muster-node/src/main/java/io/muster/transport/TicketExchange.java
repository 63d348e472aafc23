package io.muster.transport;

import io.muster.auth.PeerAuthentication;
import io.muster.auth.TicketHolder;
import io.muster.config.ClientIds;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Refused;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.tls.TlsFailure;
import io.muster.wire.FrameException;
import io.muster.wire.Hello;
import io.muster.wire.LinkFrames;
import io.muster.wire.Tickets;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges tickets on every connection before its handshake, and closes it when the peer's are no longer valid.
 *
 * <pre>
 *   dialling side                     accepting side
 *      TICKETS       ----------------&gt;  checks
 *      checks        &lt;----------------  TICKETS      or: GOODBYE
 *      HELLO         ----------------&gt;
 * </pre>
 *
 * <p>The sides take turns, so no frame waits for a verdict, and a refused caller never sees this node's tickets. On an
 * established connection, either side sends TICKETS again after a renewal.
 */
final class TicketExchange {
    private static final long STEP_NANOS = 100_000_000;

    private static final class State {
        @Nullable
        Tickets sent;

        @Nullable
        TicketHolder peer;
        /**
         * Whether the peer's credentials (tickets) were accepted or are optional, so that the handshake may proceed.
         */
        boolean passed;

        boolean valid;
    }

    private final PeerAuthentication authentication;
    private final LinkTable table;
    private final LinkLog log;
    private final Handshakes handshakes;
    private final Runnable whenDecided;
    private final Map<Link, State> states = new LinkedHashMap<>();

    TicketExchange(
            PeerAuthentication authentication,
            LinkTable table,
            LinkLog log,
            Handshakes handshakes,
            Runnable whenDecided) {
        this.authentication = authentication;
        this.table = table;
        this.log = log;
        this.handshakes = handshakes;
        this.whenDecided = whenDecided;
        table.wakeAt(table.now);
    }

    /**
     * Starts exchanging authentication tickets, such as JWTs, on a connection whose TLS handshake is complete. A peer
     * that does not use tickets is rejected unless they are optional.
     */
    void begin(Link link) {
        State state = new State();
        if (link.channel().carriesTickets()) {
            states.put(link, state);
            step(link, state);
        } else if (authentication.isRequired()) {
            link.refuse(
                    DisconnectReason.TICKET_REFUSED,
                    "'" + table.config.node().nodeId() + "' requires a ticket inside TLS, and its peer has none: give"
                            + " both the same muster.auth.* keys and authenticators,"
                            + " or set muster.auth.tickets=optional");
        } else {
            states.put(link, state);
            state.passed = true;
            handshakes.open(link);
        }
    }

    void receive(Link link, ByteBuffer frame) {
        Tickets tickets = Tickets.decode(frame);
        State state = Objects.requireNonNull(states.get(link));
        if (state.peer != null) {
            require(link.isUp() && state.peer.nodeId().equals(tickets.nodeId()), tickets + " are not a renewal");
            state.peer.renew(tickets, table.now);
            return;
        }
        require(link.dial() == null || state.sent != null, "the accepting side sent its tickets first");
        try {
            link.channel().checkNodeId(tickets.nodeId());
        } catch (TlsFailure failure) {
            link.refuse(DisconnectReason.of(failure), LinkFrames.printable(String.valueOf(failure.getMessage())));
            return;
        }
        TicketHolder peer = authentication.check(tickets, table.now);
        state.peer = peer;
        var _ = peer.decided().whenComplete((_, _) -> whenDecided.run());
    }

    /**
     * Checks a peer's handshake message against its credentials. The credentials must already have been accepted, and
     * must be for the node id in the message.
     */
    void checkHello(Link link, Hello hello) {
        State state = Objects.requireNonNull(states.get(link));
        require(state.passed, "a hello before the tickets were accepted");
        require(
                state.peer == null || state.peer.nodeId().equals(ClientIds.nameOf(hello.nodeId())),
                "the tickets are of another node");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new FrameException(FrameException.Reason.MISPLACED_KIND, problem);
        }
    }

    /**
     * Discards the authentication state of a closed connection. Returns whether the peer had been allowed to proceed to
     * the handshake.
     */
    boolean end(Link link) {
        State state = states.remove(link);
        return state != null && state.passed;
    }

    /**
     * Handles verified, expired and renewed authentication credentials on all connections. Returns the nanosecond time
     * at which to call this method again.
     */
    long onTimer() {
        int unverified = 0;
        for (Link link : table.all()) {
            State state = states.get(link);
            if (state != null) {
                step(link, state);
                unverified += link.isUp() && !state.valid ? 1 : 0;
            }
        }
        authentication.unverified(unverified);
        authentication.poll(table.now);
        return table.now + STEP_NANOS;
    }

    private void step(Link link, State state) {
        TicketHolder peer = state.peer;
        Verdict verdict = peer == null ? null : peer.poll(table.now);
        state.valid = verdict instanceof Accepted;
        if (peer != null && !tolerates(link, peer, verdict)) {
            return;
        }
        Tickets own = authentication.own();
        if (own == null || !link.channel().carriesTickets()) {
            return;
        }
        boolean due =
                state.sent == null ? link.dial() != null || verdict != null : link.isUp() && !own.equals(state.sent);
        if (due && link.fits(Tickets.FRAME_BYTES_MAX)) {
            state.sent = own;
            link.send(own.encode());
        }
        if (verdict != null && !state.passed) {
            state.passed = true;
            handshakes.open(link);
        }
    }

    /**
     * Returns whether a connection may stay open after the peer's credentials were checked. Closes the connection if
     * they were refused and authentication is required. Otherwise, invalid credentials are only logged.
     */
    private boolean tolerates(Link link, TicketHolder peer, @Nullable Verdict verdict) {
        if (verdict instanceof Refused refused && authentication.isRequired()) {
            link.refuse(
                    link.isUp() ? DisconnectReason.TICKET_EXPIRED : DisconnectReason.TICKET_REFUSED,
                    refusal(peer, refused.reason()));
            return false;
        }
        String reason = peer.refusal();
        if (reason != null) {
            log.tolerated(peer.nodeId(), refusal(peer, reason), table.now);
        }
        return true;
    }

    private String refusal(TicketHolder peer, String reason) {
        return LinkFrames.printable(
                "'" + table.config.node().nodeId() + "' refuses the ticket of '" + peer.nodeId() + "': " + reason);
    }
}
