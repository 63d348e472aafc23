package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.sharding.ShardStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What fills a shard of entities, and what empties it again. */
@Tag("slow")
class FullShardTest {
    private static final int LIMIT = 64 << 10;

    private ServiceCluster cluster;
    private Entities<Note> notes;

    public interface Note {
        @Rpc(persisted = true)
        int append(int characters);

        @Rpc(persisted = true)
        void erase();

        @Rpc(persisted = true)
        void eraseOther(String other);

        @Rpc(persisted = true)
        void hang() throws InterruptedException;
    }

    /** Keeps its text in a field, as entities do that want to decode it once. */
    private static final class CachingNote implements Note {
        private final EntityContext self;
        private final Services services;
        private String text;

        CachingNote(EntityContext self, Services services) {
            this.self = self;
            this.services = services;
            this.text = self.state(String.class).orElse("");
        }

        @Override
        public int append(int characters) {
            text += "x".repeat(characters);
            self.save(text);
            return text.length();
        }

        @Override
        public void erase() {
            text = "";
            self.clear();
        }

        @Override
        public void eraseOther(String other) {
            services.entities().of(Note.class).get(other).erase();
        }

        @Override
        public void hang() throws InterruptedException {
            services.node().host().sleep(Duration.ofSeconds(5));
        }
    }

    private void start(int shards) {
        cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "" + shards, "muster.shard.max-bytes", "" + LIMIT),
                services -> services.entities()
                        .register(EntityType.<Note>builder("note", Note.class, self -> new CachingNote(self, services))
                                .build()),
                Service.ENTITIES);
        cluster.sim().runFor(Duration.ofSeconds(5));
        notes = cluster.on("n1").entities().of(Note.class);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private long bytes() {
        return cluster.on("n1").sharding().status().stream()
                .mapToLong(ShardStatus::bytes)
                .sum();
    }

    /** Adds entities, and then lets one grow, until each is refused. Returns the number of entities. */
    private int fill() {
        int[] count = {0};
        assertThrows(OverloadedException.class, () -> {
            for (; count[0] < 100; count[0]++) {
                notes.get("n" + count[0]).append(4000);
            }
        });
        assertThrows(OverloadedException.class, () -> {
            for (int i = 0; i < 100; i++) {
                notes.get("n0").append(4000);
            }
        });
        return count[0];
    }

    @Test
    void aFullShardRefusesGrowthAndAdmitsTheCallsThatFreeSpace() {
        start(1);
        int count = fill();
        assertTrue(bytes() > LIMIT && bytes() < LIMIT * 5 / 4, bytes() + " bytes");
        assertThrows(OverloadedException.class, () -> notes.get("n1").append(4000));
        assertThrows(OverloadedException.class, () -> notes.get("new").erase());

        for (int i = count - 1; i >= 0; i--) {
            notes.get("n" + i).erase();
        }
        assertEquals(1, notes.get("new").append(1));
    }

    @Test
    void theLeaderWarnsOnceBeforeTheShardIsFull() {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("io.muster.service");
        log.setFilter(line -> !line.getMessage().startsWith("MUSTER-0869") || warnings.add(line.getMessage()));
        try {
            start(1);
            // The balancer has then moved the shard, if at all.
            cluster.sim().runFor(Duration.ofSeconds(15));
            notes.get("a").append(LIMIT * 7 / 10);
            cluster.sim().runFor(Duration.ofSeconds(2));
            assertEquals(List.of(), warnings);
            notes.get("b").append(LIMIT / 10);
            cluster.sim().runFor(Duration.ofSeconds(5));
            assertEquals(1, warnings.size(), warnings::toString);
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void anOperatorFindsTheLargestStateAndDeletesItWithItsInstance() {
        start(1);
        fill();
        ClusterEntities entities = cluster.on("n2").entities();
        SavedState largest = entities.largestStates("", 1).getFirst();
        assertEquals(
                List.of("note", "n0", "muster-shard-0"), List.of(largest.type(), largest.entityId(), largest.shard()));

        assertTrue(entities.deleteState("note", "n0"));
        assertFalse(entities.deleteState("note", "n0"));
        assertTrue(entities.deleteState("note", "n1"));
        notes.get("kept").append(5);
        assertTrue(entities.deleteState("note", "kept"));
        assertEquals(1, notes.get("kept").append(1));
    }

    @Test
    void aStateIsNotDeletedUnderARunningCall() {
        start(1);
        notes.get("a").append(1);
        notes.ref("a").tell(Note::hang);
        ServiceException refused = assertThrows(
                ServiceException.class, () -> cluster.on("n1").entities().deleteState("note", "a"));
        assertEquals("MUSTER-0872", refused.code());
    }

    @Test
    void repliesToNestedCallsAreDroppedWhenTheCallerHasFinished() {
        start(2);
        for (int i = 0; i < 20; i++) {
            notes.ref("from" + i).tell(note -> note.eraseOther("to"));
        }
        cluster.sim().runFor(Duration.ofSeconds(3));
        assertEquals(0, bytes());
    }

    @Test
    void theSizeOfAShardIncludesManyIdempotencyKeys() {
        start(1);
        for (int i = 0; i < 600; i++) {
            notes.ref("a").key("k" + i).tell(Note::erase);
        }
        cluster.sim().runFor(Duration.ofSeconds(3));
        assertEquals(64 << 10, bytes());
    }
}
