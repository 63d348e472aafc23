package io.muster.service;

import io.muster.options.OptionScope;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;

/** A simulated cluster with all services, and the blocks of a key as {@code CallOptions} opens them. */
abstract class KeyedFixture {
    /** The arguments of the jobs that have run. */
    final List<String> effects = new CopyOnWriteArrayList<>();

    ServiceCluster cluster;

    public class Mail {
        public void send(String text) {
            effects.add(text);
        }
    }

    public interface Account {
        @Rpc(persisted = true)
        int deposit();

        @Rpc
        int balance();

        @Rpc
        int depositElsewhere();
    }

    record StoredAccount(EntityContext context, ClusterEntities entities) implements Account {
        @Override
        public int depositElsewhere() {
            return entities.of(Account.class).get("elsewhere").deposit();
        }

        @Override
        public int deposit() {
            int next = balance() + 1;
            context.save(next);
            return next;
        }

        @Override
        public int balance() {
            return context.state(Integer.class).orElse(0);
        }
    }

    /** Answers each request with the number of requests so far. */
    record Desk() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            for (int count = 1; input.equals("open"); count++) {
                wf.receiveRequest("ask", String.class).answer(count);
            }
            return input;
        }
    }

    void start(Map<String, String> properties) {
        Map<String, String> all = new TreeMap<>(properties);
        all.put("muster.shards", "2");
        cluster = new ServiceCluster(
                1,
                all,
                on -> {
                    on.jobs().register(new Mail(), "send", JobOptions.DEFAULT);
                    on.workflowRegistry().register(Desk.class, WorkflowOptions.named("desk"), Desk::new);
                    on.entities()
                            .register(EntityType.builder(
                                            "account",
                                            Account.class,
                                            context -> new StoredAccount(context, on.entities()))
                                    .build());
                },
                Service.values());
        run(8);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    void run(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    JobType<String> job(String node) {
        return cluster.on(node).jobs().of(Mail::send);
    }

    DurableTopic<String> topic(String node, String name) {
        return cluster.on(node).topics().durable(name, String.class);
    }

    EntityRef<Account> account(String node) {
        return cluster.on(node).entities().of(Account.class).ref("a");
    }

    static <T> T keyed(String key, Callable<T> block) throws Exception {
        return keyed(key, false, block);
    }

    static <T> T keyed(String key, boolean keyAlone, Callable<T> block) throws Exception {
        var options = new OptionScope.Options(key, null, null, null, null, keyAlone, OptionScope.Coverage.BLOCK);
        return OptionScope.call(OptionScope.of(options), block::call);
    }
}
