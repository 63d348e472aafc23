package io.muster.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.auth.JwtException;
import io.muster.auth.PeerAuthentication;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Refused;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.tls.TransportSecurity;
import io.muster.wire.Hello;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
@ScaledTimeout(seconds = 90)
class TicketExchangeTest {
    private static final PeerAuthenticator ANYONE = peer -> new Accepted(Instant.MAX);

    private final LoopbackTransports transports = new LoopbackTransports();
    private final Map<String, PeerAuthentication> authentications = new TreeMap<>();
    private final List<String> heardByPolicy = new ArrayList<>();
    private volatile Instant now = Instant.EPOCH;

    /** An authenticator whose ticket is simply its expiry time in seconds. */
    private static final class Attestation implements PeerAuthenticator {
        volatile String evidence = "100";

        @Override
        public Map<String, byte[]> tickets(String nodeId) {
            return Map.of("quote", evidence.getBytes(UTF_8));
        }

        @Override
        public Verdict authenticate(PeerAuthenticator.Peer peer) {
            String quote = new String(peer.tickets().get("quote"), UTF_8).strip();
            return quote.matches("\\d+")
                    ? new Accepted(Instant.ofEpochSecond(Long.parseLong(quote)), Map.of("until", List.of(quote)))
                    : new Refused("unknown image");
        }
    }

    @AfterEach
    void stop() {
        transports.close();
    }

    private LoopbackTransports.Member start(String id, PeerAuthenticator... chain) throws JwtException {
        return start(id, id, "required", chain);
    }

    /** Starts a member. Without authenticators it announces tickets but sends none, unless the mode is off. */
    private LoopbackTransports.Member start(String id, String ticketId, String mode, PeerAuthenticator... chain)
            throws JwtException {
        Map<String, String> keys = Map.of(
                "muster.node.id",
                ticketId,
                "muster.auth.secret",
                "0123456789abcdef".repeat(2),
                "muster.auth.tickets",
                mode);
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        TransportSecurity security = TransportSecurity.of(config);
        if (!mode.equals("off")) {
            security.announceTickets();
        }
        if (chain.length > 0) {
            authentications.put(
                    id, new PeerAuthentication(config, List.of(chain), () -> now, Runnable::run, transports.now()));
        }
        HandshakePolicy policy = new HandshakePolicy() {
            @Override
            public void onProbe(Hello theirs) {
                heardByPolicy.add(id);
            }

            @Override
            public void onGoodbye(DisconnectReason reason, String text, long peer) {
                heardByPolicy.add(id);
            }
        };
        LinkTiming timing =
                LinkTiming.of(Duration.ofMillis(300), LoopbackTransports.TIMEOUT, LoopbackTransports.TIMEOUT);
        return transports.start(
                new TransportConfig(
                        "127.0.0.1",
                        0,
                        LoopbackTransports.node(id),
                        timing,
                        LinkBounds.DEFAULT,
                        policy,
                        security,
                        authentications.get(id)),
                Resolver.SYSTEM);
    }

    private long metric(String name) {
        return authentications.get("n1").gauges().get("muster_ticket_" + name).getAsLong();
    }

    private List<String> claimOfSecond() {
        return authentications.get("n1").claims("n2").get("until");
    }

    private void run(Duration time) {
        long end = transports.now() + time.toNanos();
        transports.until(() -> transports.now() - end > 0, "the time has passed");
    }

    private void assertCutWithinASecond(LoopbackTransports.Member member) {
        long begin = transports.now();
        transports.until(() -> member.stats().disconnects(DisconnectReason.TICKET_EXPIRED) == 2, "both lanes are cut");
        assertTrue(transports.now() - begin < 1_000_000_000L);
        assertNull(claimOfSecond());
    }

    private void assertProbeRefused(
            LoopbackTransports.Member from, LoopbackTransports.Member to, DisconnectReason reason) {
        long before = from.stats().refusals(reason);
        from.transport.peers(List.of(PeerAddress.unnamed("127.0.0.1", to.transport.port())));
        transports.until(() -> from.stats().refusals(reason) > before, "the probe is refused");
        from.transport.peers(List.of());
        assertEquals(List.of(), from.facts);
        assertFalse(heardByPolicy.contains("n1"));
    }

    @Test
    void aConnectionSurvivesCredentialRenewalButClosesWhenTheCredentialExpires() throws Exception {
        Attestation first = new Attestation();
        Attestation second = new Attestation();
        first.evidence = "900" + " ".repeat(60 << 10);
        LoopbackTransports.Member n1 = start("n1", first, ANYONE);
        LoopbackTransports.Member n2 = start("n2", second);
        transports.connectAll();
        assertEquals(List.of("100"), claimOfSecond());

        second.evidence = "200";
        transports.until(() -> claimOfSecond().contains("200"), "the renewal is accepted");
        second.evidence = "wrong";
        transports.until(
                () -> authentications.get("n2").warnings().anyMatch(text -> text.contains("unknown image")),
                "n2 warns");
        now = Instant.ofEpochSecond(199);
        run(Duration.ofSeconds(1));
        assertEquals(2, n1.facts.size(), n1.facts::toString);

        now = Instant.ofEpochSecond(200);
        assertCutWithinASecond(n1);
        second.evidence = "300";
        transports.until(() -> n1.sees(n2), "n2 is back");
    }

    @Test
    void revokingACredentialClosesTheConnectionEvenIfAnotherAuthenticatorThrows() throws Exception {
        AtomicBoolean revoked = new AtomicBoolean();
        AtomicBoolean broken = new AtomicBoolean();
        LoopbackTransports.Member n1 = start(
                "n1",
                new Attestation(),
                peer -> revoked.get() && peer.claims().containsKey("until")
                        ? new Refused(null)
                        : new Accepted(Instant.MAX),
                peer -> {
                    if (broken.get()) {
                        throw new StackOverflowError();
                    }
                    return new Accepted(Instant.MAX);
                });
        start("n2", new Attestation());
        transports.connectAll();

        broken.set(true);
        transports.until(() -> metric("failures_total") > 4, "failures are counted");
        assertEquals(2, n1.facts.size(), n1.facts::toString);
        revoked.set(true);
        assertCutWithinASecond(n1);
    }

    @Test
    void anAuthenticatorThatHangsForOnePeerRefusesOnlyThatPeer() throws Exception {
        Semaphore hang = new Semaphore(0);
        LoopbackTransports.Member n1 = start("n1", peer -> {
            if (peer.nodeId().equals("n3")) {
                hang.acquireUninterruptibly();
            }
            return new Accepted(Instant.MAX);
        });
        LoopbackTransports.Member n2 = start("n2", ANYONE);
        LoopbackTransports.Member n3 = start("n3", ANYONE);
        try {
            transports.introduce();
            transports.until(
                    () -> n1.sees(n2) && n1.stats().refusals(DisconnectReason.TICKET_REFUSED) > 0, "n3 is refused");
            assertFalse(n1.sees(n3));
            assertTrue(authentications.get("n1").warnings().anyMatch(text -> text.contains("no answer within")));
        } finally {
            hang.release(1000);
        }
        transports.until(() -> n1.sees(n3), "the authenticator has recovered");
    }

    @Test
    void aPeerWithoutAValidCredentialForItsNodeIdIsRefusedInBothDirections() throws Exception {
        Attestation wrong = new Attestation();
        wrong.evidence = "wrong";
        LoopbackTransports.Member n1 = start("n1", new Attestation());
        for (LoopbackTransports.Member other : List.of(start("n2", wrong), start("n3", "n3", "off"))) {
            assertProbeRefused(other, n1, DisconnectReason.TICKET_REFUSED);
            assertProbeRefused(n1, other, DisconnectReason.TICKET_REFUSED);
        }
        for (LoopbackTransports.Member other : List.of(start("n4"), start("n5", "n6", "required", new Attestation()))) {
            assertProbeRefused(other, n1, DisconnectReason.BAD_HELLO);
            assertProbeRefused(n1, other, DisconnectReason.BAD_HELLO);
        }
    }

    @Test
    void optionalAuthenticationAdmitsAndCountsPeersWithoutValidCredentials() throws Exception {
        Attestation second = new Attestation();
        second.evidence = "wrong";
        start("n1", "n1", "optional", new Attestation());
        start("n2", "n2", "optional", second);
        start("n3", "n3", "off");
        transports.connectAll();
        transports.until(() -> metric("unverified_connections") == 4, "both peers are unverified");
        assertNull(claimOfSecond());

        second.evidence = "100";
        transports.until(() -> metric("unverified_connections") == 2, "n2 is verified");
        assertEquals(List.of("100"), claimOfSecond());
    }
}
