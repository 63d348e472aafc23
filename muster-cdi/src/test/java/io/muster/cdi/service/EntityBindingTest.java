package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.ClusterEntity;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.Rpc;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@MusterTest(
        beans = {
            EntityBindingTest.AccountEntity.class,
            EntityBindingTest.AuditTrail.class,
            EntityBindingTest.Teller.class,
            EntityBindingTest.Visit.class
        },
        config = "muster.shards=2")
@Tag("slow")
class EntityBindingTest {
    interface Account {
        @Rpc(persisted = true)
        long deposit(long cents);

        @Rpc
        long balance();
    }

    interface Audited {
        @Rpc
        Stream<String> trail();
    }

    @RequestScoped
    static class Visit {
        boolean active() {
            return true;
        }
    }

    @ApplicationScoped
    static class AuditTrail implements Audited {
        @Inject
        EntityContext self;

        @Override
        public Stream<String> trail() {
            return Stream.of("opened " + self.id());
        }
    }

    @ClusterEntity(name = "account", maxIdle = "${account.idle:2s}", groups = AuditTrail.class)
    static class AccountEntity implements Account {
        @Inject
        EntityContext self;

        @Inject
        Visit visit;

        @Inject
        Teller teller;

        @Override
        public long deposit(long cents) {
            self.save(balance() + cents);
            return balance();
        }

        @Override
        public long balance() {
            return visit.active() ? self.state(Long.class).orElse(0L) : -1;
        }

        @PreDestroy
        void close() {
            teller.closed().incrementAndGet();
        }
    }

    @ApplicationScoped
    static class Teller {
        private final AtomicInteger closed = new AtomicInteger();

        @Inject
        Entities<Account> accounts;

        EntityRef<Account> account() {
            return accounts.ref("42");
        }

        AtomicInteger closed() {
            return closed;
        }
    }

    @Test
    void anEntityKeepsItsStateThroughEvictionAndRestart(Sim sim) {
        EntityRef<Account> account = sim.bean("n1", Teller.class).account();
        assertEquals(500, account.key("pay-9").client().deposit(500));
        assertEquals(
                500,
                sim.bean("n2", Teller.class).account().key("pay-9").client().deposit(500));
        assertEquals(
                List.of("opened 42"),
                account.as(Audited.class).call(Audited::trail).toList());
        account.after(Duration.ofDays(1)).tell(entity -> entity.deposit(1));
        sim.advance(Duration.ofSeconds(4));
        assertEquals(
                1,
                sim.nodes().stream()
                        .mapToInt(id -> sim.bean(id, Teller.class).closed().get())
                        .sum());

        sim.restartAll();
        sim.jump(Duration.ofDays(1));
        sim.advance(Duration.ofSeconds(8));
        assertEquals(501, sim.bean("n3", Teller.class).account().client().balance());
    }
}
