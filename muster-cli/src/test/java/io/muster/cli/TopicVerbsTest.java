package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.topic.DurableTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TopicVerbsTest {
    @Test
    void aPoisonedMessageIsSkippedOnceHoweverOftenThatIsAsked(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            TestNode node = cluster.start("n1", TestNode.TOPICS, "true");
            cluster.awaitReady();
            DurableTopic<String> topic = node.services.topics().durable("orders", String.class);
            Set<Long> tried = ConcurrentHashMap.newKeySet();
            topic.publishAll(List.of("poison", "poison", "good"));
            topic.consume("mail", message -> {
                tried.add(message.offset());
                throw new IllegalStateException("poison");
            });
            TestCluster.until("the first delivery", () -> tried.contains(0L));
            cluster.muster(MusterCli.USAGE, "topics", "skip", "orders", "mail", "1");
            cluster.muster(MusterCli.USAGE, "topics", "skip", "orders", "post", "0");
            cluster.muster("topics", "skip", "orders", "mail", "0");
            cluster.muster("topics", "skip", "orders", "mail", "0");
            TestCluster.until("the second message", () -> tried.contains(1L));
            String listed = cluster.muster("topics");
            assertTrue(listed.matches("(?s).*orders +mail +1 +2.*"), listed);
            cluster.muster("topics", "seek", "orders", "mail", "3");
            assertEquals(0, topic.status().consumers().getFirst().lag());
        }
    }
}
