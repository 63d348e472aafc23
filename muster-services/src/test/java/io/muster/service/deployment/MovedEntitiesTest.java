package io.muster.service.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.ShardGroupResolver;
import io.muster.service.management.internal.Probes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node that is restarted with an entity type in another shard group. */
@Tag("slow")
class MovedEntitiesTest {
    interface Account {
        @Rpc(persisted = true)
        long add(long cents);
    }

    record Balance(long cents) {}

    private record Entity(EntityContext context) implements Account {
        @Override
        public long add(long cents) {
            long sum = context.state(Balance.class).map(Balance::cents).orElse(0L) + cents;
            context.save(new Balance(sum));
            return sum;
        }
    }

    @Dropped({"group default", "group eu"})
    private static final class Declaration {}

    @TempDir
    Path directory;

    private static EntityType.Builder<Account> in(String group) {
        return EntityType.builder("Account", Account.class, Entity::new).shardGroup(group);
    }

    private Services start(EntityType.Builder<Account> type, String... groups) {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.shards", "2");
        for (String group : groups) {
            node.property("muster.shard-group." + group + ".shards", "2");
        }
        Services services = Services.start(node, Service.ENTITIES);
        services.entities().register(type.build());
        return services;
    }

    private static EntityRef<Account> ann(Services services) {
        return services.entities().of(Account.class).ref("ann");
    }

    private long add(EntityType.Builder<Account> type, String... groups) {
        try (Services services = start(type, groups)) {
            long sum = ann(services).client().add(5);
            assertEquals(Optional.empty(), Probes.unready(services));
            return sum;
        }
    }

    private void assertRefused(String text, EntityType.Builder<Account> type, String... groups) {
        try (Services services = start(type, groups)) {
            var refusal = assertThrows(
                    ServiceException.class, () -> ann(services).client().add(5));
            assertEquals("MUSTER-0616", refusal.code());
            String reason = Probes.unready(services).orElse("");
            assertTrue(reason.contains(text), reason);
        }
    }

    @Test
    void aTypeWithStatesMayNotMoveUnlessItGivesThemUp() {
        assertEquals(5, add(in("default")));
        assertRefused("its state or messages are in 'default'", in("eu"), "eu");
        assertEquals(10, add(in("default")));
        assertEquals(5, add(in("eu").classes(Declaration.class), "eu"));
    }

    @Test
    void aResolverMayMoveOnlyNewEntities() {
        assertEquals(5, add(in("default")));
        ShardGroupResolver ofBob = (type, id) -> Optional.of("eu").filter(group -> id.equals("bob"));
        assertEquals(10, add(in("default").shardGroupResolver(ofBob), "eu"));
        assertRefused(
                "add @Dropped(\"group default\") to Account",
                in("default").shardGroupResolver((type, id) -> Optional.of("eu")),
                "eu");
    }

    @Test
    void aDelayedMessageCountsAsStored() {
        try (Services services = start(in("default"))) {
            ann(services).after(Duration.ofDays(1)).tell(account -> account.add(5));
        }
        assertRefused("are in 'default'", in("eu"), "eu");
    }

    @Test
    void aShardGroupThatTheConfigurationHasLostIsMissed() {
        assertEquals(5, add(in("eu"), "eu"));
        assertRefused("lacks their shard group 'eu'", in("europe"), "europe");
        assertRefused("lacks their shard group 'eu'", in("default"));
        assertEquals(10, add(in("eu"), "eu"));
        assertEquals(5, add(in("default").classes(Declaration.class)));
    }
}
