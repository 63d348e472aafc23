package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Container;
import io.muster.service.entity.Entities;
import io.muster.service.entity.OnIdle;
import io.muster.service.entity.Rpc;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntityDeploymentTest {
    interface Wrong {
        default void local() {}

        @Rpc
        default void twin(int number) {}

        @Rpc
        default void twin(String text) {}

        @Rpc(persisted = true)
        default Stream<String> stored() {
            return Stream.of();
        }

        @Rpc(sql = true)
        default void unstored() {}

        @Rpc(persisted = true, sql = true)
        @Transactional(Transactional.TxType.NEVER)
        default void book() {}

        @Rpc
        default void open(Thread thread) {}

        void forgotten();
    }

    interface Fine {
        @Rpc
        default void ping() {}
    }

    @ClusterEntity
    static class WrongEntity implements Wrong {
        @Override
        public void forgotten() {}

        @Rpc
        void misplaced() {}

        @OnIdle
        void idle(int parameter) {}
    }

    @ClusterEntity
    static class Mute {}

    @ClusterEntity(mailbox = 0)
    @ApplicationScoped
    static class Shared implements Fine {}

    @ClusterEntity(shardGroup = "gpu")
    static class Homeless implements Fine {}

    @Dependent
    static class Client {
        @Inject
        Entities<Runnable> none;

        @Inject
        Mute direct;
    }

    @Test
    void reportsAllMistakesWithTheirPlaces() {
        String message = assertThrows(
                        RuntimeException.class,
                        () -> Container.of(WrongEntity.class, Mute.class, Shared.class, Homeless.class, Client.class))
                .getMessage();
        for (String expected : List.of(
                "1640 Shared: mailbox = 0",
                "there is no shard group 'gpu'",
                "1641 Mute: cannot be called",
                "1642 Wrong.forgotten: is in the interface",
                "1642 WrongEntity.misplaced: has @Rpc",
                "1643 Wrong.twin: has the name 'twin'",
                "1644 Wrong.stored: is persisted and returns a stream",
                "1644 Wrong.unstored: has sql = true",
                "1645 Wrong.open: ",
                "1646 Shared: would share one instance",
                "1647 WrongEntity.idle: ",
                "1648 Client.none: ",
                "1648 Client.direct: ",
                "1649 WrongEntity.book: has sql = true and @Transactional(NEVER)")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
    }
}
