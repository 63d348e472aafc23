package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.DataDirectory;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Coins pass from entity to entity while a backup is taken. The restored node must have each coin once. */
@Tag("deep")
class ShardBackupTest {
    private static final Duration TIMEOUT = Timeouts.seconds(60);
    private static final int PLAYERS = 16;
    private static final int COINS = 64;

    @TempDir
    Path directory;

    interface Player {
        @Rpc(persisted = true)
        void take(int coin);

        @Rpc
        List<Integer> kept();
    }

    record Kept(List<Integer> coins) {}

    private record Seat(EntityContext self, Entities<Player> players, boolean passing) implements Player {
        @Override
        public void take(int coin) {
            if (passing) {
                players.ref(Integer.toString((Integer.parseInt(self.id()) + 1) % PLAYERS))
                        .tell(next -> next.take(coin));
            } else {
                self.save(
                        new Kept(Stream.concat(kept().stream(), Stream.of(coin)).toList()));
            }
        }

        @Override
        public List<Integer> kept() {
            return self.state(Kept.class).map(Kept::coins).orElse(List.of());
        }
    }

    private Services start(String data) {
        return Services.start(
                MusterNode.builder()
                        .preset(Preset.TESTING)
                        .nodeId("n1")
                        .port(0)
                        .dataDirectory(directory.resolve(data))
                        .property("muster.shards", "4"),
                Service.ENTITIES);
    }

    private static Entities<Player> register(Services services, boolean passing) {
        return services.entities()
                .register(EntityType.<Player>builder(
                                "player",
                                Player.class,
                                self -> new Seat(self, services.entities().of(Player.class), passing))
                        .build());
    }

    private static List<Integer> coins(Entities<Player> players) {
        return IntStream.range(0, PLAYERS)
                .mapToObj(id -> players.get(Integer.toString(id)).kept())
                .flatMap(List::stream)
                .sorted()
                .toList();
    }

    @Test
    void noMessageBetweenShardsIsLostOrDoubled() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Services source = start("source")) {
            Entities<Player> players = register(source, true);
            IntStream.range(0, COINS)
                    .forEach(coin -> players.ref(Integer.toString(coin % PLAYERS))
                            .timeout(TIMEOUT)
                            .tell(player -> player.take(coin)));
            assertEquals(source.sharding().backup(out, TIMEOUT).bytes(), out.size());
        }
        DataDirectory.at(directory.resolve("restored")).restore(new ByteArrayInputStream(out.toByteArray()));
        try (Services restored = start("restored")) {
            Entities<Player> players = register(restored, false);
            assertEquals(List.of(), new CopyResumption(restored.node()).resumeAll(TIMEOUT));
            Await.until(
                    "all coins are kept",
                    TIMEOUT,
                    () -> coins(players).size() >= COINS
                            && restored.sharding().status().stream().allMatch(shard -> shard.outbox() == 0));
            assertEquals(IntStream.range(0, COINS).boxed().toList(), coins(players));
        }
    }
}
