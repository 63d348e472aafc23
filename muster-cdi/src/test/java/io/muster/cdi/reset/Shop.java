package io.muster.cdi.reset;

import io.muster.Consistency;
import io.muster.cdi.Activity;
import io.muster.cdi.CallOptions;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.ClusterSingleton;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.Job;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.Workflow;
import io.muster.service.collection.Change;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.lock.ClusterLock;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.SingletonContext;
import io.muster.service.schedule.SingletonTask;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.TopicProducer;
import io.muster.service.topic.Topics;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** An application that uses beans and each kind of service, and sets them up in each usual way. */
final class Shop {
    static final Class<?>[] BEANS = {
        Stock.class,
        Setup.class,
        Holder.class,
        Workers.class,
        Keeper.class,
        Purse.class,
        Order.class,
        Clerk.class,
        Courier.class,
        FakeCourier.class
    };

    private Shop() {}

    @ApplicationScoped
    public static class Stock {
        private int level;

        @Inject
        Jobs jobs;

        @PostConstruct
        void first() {
            level = 100;
        }

        @Replicated
        public int add(int count) {
            level += count;
            return level;
        }

        @Replicated
        public void order(String by) {
            jobs.enqueue(Workers::mail, by);
        }

        @Read(Consistency.SESSION)
        public int level() {
            return level;
        }
    }

    @Singleton
    public static class Setup {
        int starts;
        volatile int cached;

        @Inject
        Stock stock;

        @Inject
        @Named("prices")
        ReplicatedMap<String, Integer> prices;

        @DeterminismReviewed("MUSTER-1136: the test needs a write at the start")
        void start(@Observes Startup event, Locks locks) {
            starts++;
            Held held = locks.lock("setup").tryAcquire().orElseThrow();
            CallOptions.key("seed").call(() -> stock.add(1));
            CallOptions.key("seed").call(() -> stock.add(1));
            prices.computeIfAbsent("tea", key -> stock.add(10));
            held.close();
        }

        void reload(@Observes EventsMissed missed) {
            cached = stock.level();
        }

        @Produces
        static DataSource database() {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL("jdbc:h2:mem:reset;DB_CLOSE_DELAY=-1");
            return source;
        }
    }

    /** Obtains its handles once, after the start. */
    @Singleton
    public static class Holder {
        final BlockingQueue<Change<String, Integer>> changes = new LinkedBlockingQueue<>();
        final ReplicatedMap<String, Integer> visits;
        final Set<String> visitors;
        final AutoCloseable watch;
        final ClusterLock lock;
        final Account account;
        final JobType<String> mail;
        final TopicProducer<String> producer;

        @Inject
        Holder(ReplicatedCollections collections, Locks locks, Entities<Account> accounts, Jobs jobs, Topics topics) {
            visits = collections.map("visits", String.class, Integer.class);
            visitors = visits.keySet();
            watch = visits.watch(changes::add);
            lock = locks.lock("setup");
            account = accounts.get("ann");
            mail = jobs.of(Workers::mail);
            producer = topics.transientTopic("flash", String.class).producer(ProducerOptions.DEFAULT);
        }
    }

    @Singleton
    public static class Workers {
        final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

        @Inject
        @Named("ticks")
        ReplicatedCounter ticks;

        @Job(sql = true)
        public void mail(String to) {
            seen.add(to);
        }

        @Job
        public void hang(String text) throws InterruptedException {
            seen.add(text);
            new CountDownLatch(1).await();
        }

        @TopicConsumer(topic = "news")
        void news(String text) {
            seen.add(text);
        }

        @TopicConsumer(topic = "flash", durable = false)
        void flash(String text) {
            seen.add(text);
        }

        @ClusterScheduled(every = "1s")
        void tick() {
            ticks.increment();
        }
    }

    @ApplicationScoped
    @ClusterSingleton
    public static class Keeper implements SingletonTask {
        @Inject
        @Named("keepers")
        ReplicatedCounter keepers;

        @Override
        public void run(SingletonContext context) throws InterruptedException {
            keepers.increment();
            context.sleep(Duration.ofDays(1));
        }
    }

    public interface Account {
        @Rpc(persisted = true)
        long deposit(long cents);
    }

    @ClusterEntity
    public static class Purse implements Account {
        @Inject
        EntityContext self;

        @Override
        public long deposit(long cents) {
            long sum = self.state(Long.class).orElse(0L) + cents;
            self.save(sum);
            return sum;
        }
    }

    @Workflow
    public static class Order implements WorkflowCode<String, String> {
        @Inject
        Clerk clerk;

        @Override
        public String run(String item, WorkflowContext wf) {
            return clerk.send(item);
        }
    }

    @ApplicationScoped
    public static class Clerk {
        @Inject
        Courier courier;

        String send(String item) {
            return courier.ship(item);
        }
    }

    @ApplicationScoped
    public static class Courier {
        @Activity
        public String ship(String item) {
            return "real " + item;
        }
    }

    @ApplicationScoped
    @Alternative
    @Priority(1)
    public static class FakeCourier extends Courier {
        @Override
        public String ship(String item) {
            return "fake " + item;
        }
    }
}
