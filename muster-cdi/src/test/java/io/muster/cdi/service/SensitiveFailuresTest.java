package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.Sensitive;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Replicated;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.Write;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.Rpc;
import io.muster.service.topic.Topics;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each kind of application code throws an exception that quotes a sensitive value. */
@Tag("slow")
@MusterTest(
        nodes = 1,
        beans = {
            SensitiveFailuresTest.Vault.class,
            SensitiveFailuresTest.Listeners.class,
            SensitiveFailuresTest.WalletEntity.class
        },
        config = "muster.shards=1")
class SensitiveFailuresTest {
    private static final String NUMBER = "4111111111111111";
    private static final Card CARD = new Card("Ann", NUMBER);
    private static final Logger LOG = Logger.getLogger("io.muster");
    private static final Logger NODE_LOG = Logger.getLogger("io.muster.node");

    private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
    private final StreamHandler handler = new StreamHandler(logged, new SimpleFormatter());
    private Filter simulatorFilter;

    public record Card(String holder, @Sensitive String number) {}

    @Replicated
    @ApplicationScoped
    public static class Vault {
        private Card kept;

        @Write
        public void keep(Card card, ApplyContext context) {
            kept = card;
            context.publish(card);
        }

        @Write
        public void check(@Sensitive String number) {
            if (!number.isEmpty()) {
                throw new AssertionError("refused " + number + " beside " + kept);
            }
        }
    }

    @ApplicationScoped
    static class Listeners {
        @Inject
        ReplicatedCollections collections;

        void observe(@Observes Card card) {
            refuse(card);
        }

        @TopicConsumer(topic = "cards")
        void durable(Card card) {
            refuse(card);
        }

        @TopicConsumer(topic = "numbers")
        void plain(@Sensitive String number) {
            refuse(number);
        }
    }

    public interface Wallet {
        @Rpc(persisted = true)
        void keep(Card card);

        @Rpc(persisted = true)
        void pay();

        @Rpc
        void check(Card card);
    }

    @ClusterEntity
    public static class WalletEntity implements Wallet {
        @Inject
        EntityContext self;

        @Override
        public void keep(Card card) {
            self.save(card);
        }

        @Override
        public void pay() {
            refuse(self.state(Card.class));
        }

        @Override
        public void check(Card card) {
            refuse(card);
        }
    }

    private static void refuse(Object value) {
        var failure = new IllegalStateException("refused " + value, new IllegalArgumentException("wrong " + value));
        failure.addSuppressed(new IllegalStateException("not closed: " + value));
        throw failure;
    }

    @BeforeEach
    void listen() {
        LOG.addHandler(handler);
        // The simulator keeps the node's own lines from all handlers.
        simulatorFilter = NODE_LOG.getFilter();
        NODE_LOG.setFilter(null);
    }

    @AfterEach
    void theLogHasTheFailureWithoutTheValue(Sim sim) {
        sim.advance(Duration.ofSeconds(5));
        LOG.removeHandler(handler);
        NODE_LOG.setFilter(simulatorFilter);
        handler.flush();
        String text = logged.toString(Charset.defaultCharset());
        assertFalse(text.contains(NUMBER), text);
        assertTrue(text.lines().anyMatch(line -> line.contains("refused") && line.contains("***")), text);
    }

    @Test
    void aDurableConsumer(Sim sim) {
        sim.bean("n1", Topics.class).durable("cards", Card.class).publish(CARD);
    }

    @Test
    void aConsumerWithASensitiveParameter(Sim sim) {
        sim.bean("n1", Topics.class).durable("numbers", String.class).publish(NUMBER);
    }

    @Test
    void aTransientSubscriber(Sim sim) {
        var topic = sim.bean("n1", Topics.class).transientTopic("seen", Card.class);
        topic.subscribe(SensitiveFailuresTest::refuse);
        topic.publish(CARD);
    }

    @Test
    void aWatcher(Sim sim) {
        var cards = sim.bean("n1", ReplicatedCollections.class).map("cards", String.class, Card.class);
        cards.put("before", CARD);
        cards.watch(SensitiveFailuresTest::refuse);
        cards.put("after", CARD);
    }

    @Test
    void anObserver(Sim sim) {
        sim.bean("n1", Vault.class).keep(CARD, null);
    }

    @Test
    void anErrorOfAWriteThatQuotesItsArgument(Sim sim) {
        assertThrows(MusterException.class, () -> sim.bean("n1", Vault.class).check(NUMBER));
    }

    @Test
    void anErrorOfAWriteThatQuotesTheState(Sim sim) {
        sim.bean("n1", Vault.class).keep(CARD, null);
        assertThrows(MusterException.class, () -> sim.bean("n1", Vault.class).check("other"));
    }

    @Test
    void aDirectCallOfAnEntity(Sim sim) {
        var wallet = sim.bean("n1", ClusterEntities.class).of(Wallet.class).get("a");
        assertTrue(assertThrows(IllegalStateException.class, () -> wallet.check(CARD))
                .getMessage()
                .contains(NUMBER));
    }

    @Test
    void anEntityThatQuotesItsState(Sim sim) {
        var wallet = sim.bean("n1", ClusterEntities.class).of(Wallet.class).ref("a");
        wallet.tell(each -> each.keep(CARD));
        wallet.tell(Wallet::pay);
    }
}
