package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.sharding.internal.ShardsTest.Command;
import io.muster.service.sharding.internal.ShardsTest.Notes;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OutboxRelayTest {
    private static final ShardPart<Notes, Command, Long> PART =
            ShardPart.of("notes", Command.class, Long.class, Notes::new);
    private static final ShardId SOURCE = new ShardId("default", 0);
    private static final ShardId TARGET = new ShardId("default", 1);
    private static final Map<String, String> KEYS = Map.of("muster.shards", "2");

    private final Map<ShardId, ShardState> states =
            Map.of(SOURCE, new ShardState(SOURCE, List.of(PART)), TARGET, new ShardState(TARGET, List.of(PART)));
    private final Map<String, ServiceState<ShardCommand, ShardReply>> handlers = new TreeMap<>();

    private static void relayForASecond(SimNodes sim, LetterRelay relay) {
        for (int i = 0; i < 10; i++) {
            relay.step();
            sim.runFor(Duration.ofMillis(100));
        }
    }

    @Test
    void aLetterStaysInTheOutboxUntilItsTargetHasAcceptedIt() {
        states.forEach((id, state) ->
                handlers.put(id.name(), new ServiceState<>("shard", ShardCommand.class, ShardReply.class, state)));
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(1)
                .groups(id -> new TreeMap<>(handlers))
                .start()) {
            Shards shards = new Shards(
                    sim.node("n1"),
                    new ShardLayout(MusterConfig.read(KEYS::get, KEYS.keySet()).orThrow()));
            new TreeMap<>(states).forEach((id, state) -> {
                shards.add(id, state, handlers.get(id.name()));
                sim.leader(id.name());
            });
            Stalls stalls = new Stalls();
            stalls.start(sim.node("n1"));
            LetterRelay relay = new LetterRelay(shards, SOURCE, stalls, () -> {});
            shards.call(TARGET, new ShardCommand.Hold("backup", 60_000), shards.options());
            shards.call(
                    SOURCE,
                    new ShardCommand.Run(PART.name(), 0, PART.encode(new Command.Forward(TARGET, 10))),
                    shards.options());

            relayForASecond(sim, relay);
            assertEquals(1, states.get(SOURCE).outbox().size());
            assertEquals(List.of(), stalls.reported());
            for (int i = 0; i < 20; i++) {
                relayForASecond(sim, relay);
            }
            assertTrue(stalls.reported().getFirst().contains("from muster-shard-0 to muster-shard-1"));
            assertEquals(1, sim.node("n1").metrics().get("muster_relays_stalled"));

            shards.call(TARGET, new ShardCommand.Release("backup"), shards.options());
            relayForASecond(sim, relay);
            assertEquals(List.of(10L), states.get(TARGET).logic(PART).all());
            assertEquals(0, states.get(SOURCE).outbox().size());
            assertEquals(List.of(), stalls.reported());
        }
    }
}
