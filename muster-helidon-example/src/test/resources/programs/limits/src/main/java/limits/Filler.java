package limits;

import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/** Stores numbered values of each kind of data, and looks for them again. It uses only the API of 6b11f25f. */
public final class Filler {
    static final int VALUE_BYTES = 64 << 10;
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The retention of one topic would bind before the limit of all. */
    private static final int TOPICS = 8;

    public enum Kind {
        MAP_ENTRY,
        UNREAD_MESSAGE,
        HANDLED_MESSAGE,
        RETAINED_MESSAGE,
        DELAYED_JOB,
        RESULT,
        FAILURE,
        ENTITY_STATE,
        KEYED_CALL,
        KEYED_WRITE
    }

    public interface Shelf {
        @Rpc(persisted = true)
        void store(String text);

        @Rpc
        String stored();

        @Rpc(persisted = true)
        String draw();
    }

    record ShelfEntity(EntityContext self) implements Shelf {
        @Override
        public void store(String text) {
            self.save(text);
        }

        @Override
        public String stored() {
            return self.state(String.class).orElse("");
        }

        @Override
        public String draw() {
            return text(System.nanoTime());
        }
    }

    static final class Reminders {
        void remind(String text) {}
    }

    record Report() implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer number, WorkflowContext context) {
            return text(number);
        }
    }

    record Broken() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext context) {
            throw new WorkflowFailure("declined");
        }
    }

    private final Services services;
    private final UnaryOperator<String> keyedWrite;

    /** The function writes under an idempotency key, and returns a value that no other write returns. */
    Filler(Services services, UnaryOperator<String> keyedWrite) {
        this.services = services;
        this.keyedWrite = keyedWrite;
        services.jobs().register(new Reminders(), "remind", JobOptions.DEFAULT);
        services.workflowRegistry().register(Report.class, WorkflowOptions.named("report"), Report::new);
        services.workflowRegistry().register(Broken.class, WorkflowOptions.named("broken"), Broken::new);
        services.entities()
                .register(EntityType.<Shelf>builder("shelf", Shelf.class, ShelfEntity::new)
                        .build());
        for (int number = 0; number < TOPICS; number++) {
            topic(Kind.HANDLED_MESSAGE, number).consume("reader", message -> {});
            DurableTopic<String> retained = topic(Kind.RETAINED_MESSAGE, number);
            retained.retain(new Retention(Duration.ofDays(365), 32 << 20, Retention.Policy.REFUSE));
            retained.consume("reader", message -> {});
        }
    }

    /** Returns a value that compression hardly shortens. */
    static String text(long seed) {
        byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
        new SplittableRandom(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Stores a value, and returns a receipt for {@link #keeps}, or nothing if there is no room. */
    OptionalLong offer(Kind kind, int number) throws InterruptedException {
        try {
            return OptionalLong.of(store(kind, number));
        } catch (OverloadedException full) {
            return OptionalLong.empty();
        }
    }

    private long store(Kind kind, int number) throws InterruptedException {
        String key = "k" + number;
        switch (kind) {
            case MAP_ENTRY -> map().put(number, text(number));
            case DELAYED_JOB ->
                services.jobs()
                        .of(Reminders::remind)
                        .enqueue(key, text(number), StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));
            case RESULT -> services.workflows().start(Report.class, key, number).await(TIMEOUT);
            case FAILURE -> services.workflows().start(Broken.class, key, text(number)).await(TIMEOUT);
            case ENTITY_STATE -> services.entities().of(Shelf.class).get(key).store(text(number));
            case UNREAD_MESSAGE, HANDLED_MESSAGE, RETAINED_MESSAGE -> {
                return topic(kind, number).publish(text(number));
            }
            case KEYED_CALL -> {
                return services.entities().of(Shelf.class).ref(key).key(key).client().draw().hashCode();
            }
            case KEYED_WRITE -> {
                return keyedWrite.apply(key).hashCode();
            }
        }
        return 0;
    }

    /** Returns whether a value that was accepted is still there. */
    boolean keeps(Kind kind, int number, long receipt) throws InterruptedException {
        String key = "k" + number;
        return switch (kind) {
            case MAP_ENTRY -> text(number).equals(map().get(number));
            case DELAYED_JOB -> services.jobs().of(Reminders::remind).handle(key).find().isPresent();
            case RESULT -> hasResult(key, text(number));
            case FAILURE ->
                services.workflows()
                        .handle(Broken.class, key)
                        .find()
                        .filter(info -> info.state() == WorkflowState.FAILED && info.failure().contains("declined"))
                        .isPresent();
            case ENTITY_STATE -> text(number).equals(services.entities().of(Shelf.class).get(key).stored());
            case UNREAD_MESSAGE, HANDLED_MESSAGE, RETAINED_MESSAGE ->
                topic(kind, number).status().firstOffset() <= receipt
                        && text(number).equals(topic(kind, number).read(receipt, 1).getFirst().value());
            case KEYED_CALL, KEYED_WRITE -> offer(kind, number).equals(OptionalLong.of(receipt));
        };
    }

    private boolean hasResult(String key, String expected) {
        try {
            return expected.equals(services.workflows().handle(Report.class, key).poll().orElse(""));
        } catch (MusterException e) {
            if (e.code().equals("MUSTER-0987")) {
                return false;
            }
            throw e;
        }
    }

    private Map<Integer, String> map() {
        return services.collections().map("entries", Integer.class, String.class);
    }

    private DurableTopic<String> topic(Kind kind, int number) {
        return services.topics().durable(kind + "-" + number % TOPICS, String.class);
    }
}
