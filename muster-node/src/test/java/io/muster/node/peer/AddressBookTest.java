package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.node.storage.InitialVoters;
import io.muster.raft.Membership;
import io.muster.transport.PeerAddress;
import io.muster.wire.Greeting;
import io.muster.wire.Hello;
import io.muster.wire.NodeKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private final KnownMembers knownMembers = new KnownMembers();
    private final AddressBook book = new AddressBook(
            knownMembers,
            MusterConfig.read(
                            Map.of(
                                    "muster.preset",
                                    "testing",
                                    "muster.node.id",
                                    "n1",
                                    "muster.peers",
                                    "n1=h1:1,n2=h2:2,h3:3")::get,
                            List.of())
                    .orThrow(),
            false);

    private long now;

    @BeforeEach
    void threeMembers() {
        members(InitialVoters.of(List.of("n1", "n2", "n3")).membership());
    }

    private void members(Membership next) {
        knownMembers.follow(List.of(next));
        book.follow(now + 100);
    }

    private Set<PeerAddress> changed() {
        return new HashSet<>(Objects.requireNonNull(book.takeChanged(now)));
    }

    private static Hello hello(String id) {
        return Greeting.of(id).lane(Hello.PROBE).hello();
    }

    private static PeerAddress bare(String host) {
        return PeerAddress.unnamed(host, 3);
    }

    @Test
    void takeChangedReturnsThePeerAddressesOnlyIfTheyChangedSinceTheLastCall() {
        assertEquals(Set.of(PeerAddress.of("n1", "h1", 1), PeerAddress.of("n2", "h2", 2), bare("h3")), changed());
        assertNull(book.takeChanged(now));
        book.identified(bare("h3"), hello("n3"));
        assertEquals(
                Set.of(PeerAddress.of("n1", "h1", 1), PeerAddress.of("n2", "h2", 2), PeerAddress.of("n3", "h3", 3)),
                changed());
        assertEquals("h3:3", book.addressOf(NodeKey.of("n3")));
    }

    @Test
    void addressIsUpdatedWhenAVoterAnswersAtANewOne() {
        book.lookedUp(List.of(bare("h9")));
        book.refresh(key -> false);
        book.identified(bare("h9"), hello("n2"));
        assertEquals("h9:3", book.addressOf(NodeKey.of("n2")));
    }

    @Test
    void addressAtWhichANonMemberAnswersIsNotListedAsAPeerAddress() {
        book.identified(bare("h3"), hello("stranger"));
        assertEquals(Set.of(PeerAddress.of("n1", "h1", 1), PeerAddress.of("n2", "h2", 2)), changed());
    }

    @Test
    void addressesDroppedByDiscoveryAreForgotten() {
        for (int i = 0; i < 1_000; i++) {
            book.lookedUp(List.of(bare("pod-" + i)));
            book.refresh(key -> false);
        }
        assertEquals(
                Set.of(PeerAddress.of("n1", "h1", 1), PeerAddress.of("n2", "h2", 2), bare("h3"), bare("pod-999")),
                changed());
    }

    @Test
    void addressIsProbedAgainOnlyWhileItsNodeIsUnreachable() {
        book.identified(bare("h3"), hello("n3"));
        changed();
        book.refresh(key -> true);
        assertNull(book.takeChanged(now));
        book.refresh(key -> false);
        assertEquals(4, changed().size());
    }

    @Test
    void addressOfARemovedMemberIsKeptForAGracePeriod() {
        Membership three = InitialVoters.of(List.of("n1", "n2", "n3")).membership();
        Membership four = three.with(List.of(new Membership.Change(
                NodeKey.of("n4"),
                Membership.Standing.LEARNER,
                MemberInfo.of("n4").at("[::1]:4").encode())));
        members(four);
        assertTrue(changed().contains(PeerAddress.of("n4", "::1", 4)));
        members(three);
        assertTrue(changed().contains(PeerAddress.of("n4", "::1", 4)), "it shall hear that it is gone");
        now = 100;
        assertFalse(changed().contains(PeerAddress.of("n4", "::1", 4)));
    }

    @Test
    void bothAddressesOfAPeerAreTriedIfTheLogAndTheSettingsDisagree() {
        members(InitialVoters.of(List.of("n1", "n2"))
                .membership()
                .with(List.of(new Membership.Change(
                        NodeKey.of("n2"),
                        Membership.Standing.VOTER,
                        MemberInfo.of("n2").at("h7:7").encode()))));
        changed();
        book.refresh(key -> false);
        assertTrue(changed().containsAll(Set.of(PeerAddress.of("n2", "h2", 2), PeerAddress.unnamed("h7", 7))));
        book.identified(PeerAddress.unnamed("h7", 7), hello("n2"));
        assertEquals("h7:7", book.addressOf(NodeKey.of("n2")));
    }
}
