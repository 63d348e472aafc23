package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class BulkTellTest {
    private static final List<String> IDS =
            IntStream.range(0, 500).mapToObj(i -> "e" + i).toList();

    private final List<String> delivered = new ArrayList<>();
    private final ServiceCluster cluster = new ServiceCluster(
            1,
            Map.of("muster.shards", "2"),
            services -> services.entities()
                    .register(EntityType.builder("inbox", Inbox.class, context -> delivered::add)
                            .build()),
            Service.ENTITIES);
    private final Entities<Inbox> inboxes = cluster.on("n1").entities().of(Inbox.class);

    interface Inbox {
        @Rpc(persisted = true)
        void put(String text);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aRepetitionAfterAPartialFailureDeliversEachTellOnce() {
        String first = inboxes.ref("e0").key("k").tell(inbox -> inbox.put("e0"));
        var partial = assertThrows(
                MusterException.class,
                () -> inboxes.tellAll(IDS, "k", id -> inbox -> inbox.put(id.equals("e0") ? "another text" : id)));
        assertEquals(io.muster.Outcome.UNKNOWN, partial.outcome());
        assertTrue(partial.getMessage().contains("key 'k'"), partial.getMessage());
        List<String> messages = inboxes.tellAll(IDS, "k", id -> inbox -> inbox.put(id));
        cluster.sim().runFor(Duration.ofSeconds(2));
        assertEquals(first, messages.getFirst());
        assertEquals(IDS.size(), Set.copyOf(messages).size());
        assertEquals(IDS.stream().sorted().toList(), delivered.stream().sorted().toList());
    }

    @Test
    void aMistakeSendsNothingAndTellsToOneEntityKeepTheirOrder() {
        assertThrows(
                IllegalArgumentException.class,
                () -> inboxes.tellAll(List.of("a", ""), null, id -> inbox -> inbox.put(id)));
        assertThrows(
                IllegalArgumentException.class,
                () -> inboxes.tellAll(List.of("a", "a"), "k", id -> inbox -> inbox.put(id)));
        Iterator<String> texts = IDS.iterator();
        inboxes.tellAll(List.of("a", "a", "a"), null, id -> inbox -> inbox.put(texts.next()));
        cluster.sim().runFor(Duration.ofSeconds(2));
        assertEquals(IDS.subList(0, 3), delivered);
    }
}
