package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.options.OptionScope;
import io.muster.service.Services;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TopicMessage;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowSearch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Each request makes one call of a service, which has no key but that of its block. It takes effect once. */
final class RequestKeyWorkload implements Workload {
    private enum Kind {
        LIST,
        TOPIC,
        ENTITY,
        JOB
    }

    public interface Diary {
        @Rpc(persisted = true)
        void note(String id);

        @Rpc(persisted = true)
        Notes notes();

        @Rpc(persisted = true)
        void burn();
    }

    public record Notes(List<String> ids) {}

    record StoredDiary(EntityContext context) implements Diary {
        @Override
        public void note(String id) {
            List<String> ids = new ArrayList<>(notes().ids());
            ids.add(id);
            context.save(new Notes(ids));
        }

        @Override
        public Notes notes() {
            return context.state(Notes.class).orElse(new Notes(List.of()));
        }

        @Override
        public void burn() {
            context.clear();
        }
    }

    static final class Courier {
        void deliver(String id) {}
    }

    private final Keys keys;
    private final Tally tally;
    private final Map<String, Kind> requests = new TreeMap<>();

    RequestKeyWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    private static ReplicatedList<String> list(Services services) {
        return services.collections().list("requests", String.class);
    }

    private static DurableTopic<String> topic(Services services) {
        return services.topics().durable("requests", String.class);
    }

    private static EntityRef<Diary> diary(Services services) {
        return services.entities().of(Diary.class).ref("requests");
    }

    @Override
    public List<String> outcomes() {
        return Stream.of(Kind.values()).map(kind -> "request key: " + kind).toList();
    }

    @Override
    public Map<String, String> configuration() {
        return Map.of("muster.queue.couriers.concurrency", "5");
    }

    @Override
    public void install(Services services) {
        services.jobs().register(new Courier(), "deliver", JobOptions.DEFAULT);
        services.entities()
                .register(EntityType.builder("diary", Diary.class, StoredDiary::new)
                        .build());
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        requests.put(id, kind);
        // The position in a queue differs in each attempt.
        StartOptions start = random.nextBoolean() ? StartOptions.DEFAULT : StartOptions.DEFAULT.withQueue("couriers");
        StartOptions job = start.withAttribute("request", id);
        var block = new OptionScope.Options(keys.of(id), null, null, null, null, false, OptionScope.Coverage.BLOCK);
        return services -> OptionScope.call(OptionScope.of(block), () -> switch (kind) {
            case LIST -> list(services).add(id);
            case TOPIC -> topic(services).publish(id);
            case ENTITY -> diary(services).tell(diary -> diary.note(id));
            case JOB -> services.jobs().of(Courier::deliver).enqueue(null, id, job);
        });
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        requests.clear();
    }

    @Override
    public void verify(Services services) {
        List<String> effects = new ArrayList<>(list(services));
        topic(services).read(0, 1000).stream().map(TopicMessage::value).forEach(effects::add);
        effects.addAll(diary(services).client().notes().ids());
        requests.forEach((id, kind) -> {
            int jobs = services.workflows()
                    .search(WorkflowSearch.ALL.withAttribute("request", id))
                    .executions()
                    .size();
            assertEquals(
                    1, Collections.frequency(effects, id) + jobs, "the effects of the request " + id + ", " + kind);
            tally.count("request key: " + kind);
        });
    }

    @Override
    public void retire(Services services) {
        diary(services).client().burn();
        services.collections().delete("requests");
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), topic(services).read(0, 1000), "messages after their retention");
        services.topics().delete("requests");
    }
}
