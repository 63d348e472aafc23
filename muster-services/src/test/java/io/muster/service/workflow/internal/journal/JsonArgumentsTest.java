package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.StoredAsJson;
import io.muster.json.JsonText;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import io.muster.spi.JsonBinding;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replays of arguments that are stored as JSON, which earlier versions have recorded with sorted members. */
@SuppressWarnings("NonApiType") // A declared LinkedHashMap promises an order.
@Tag("slow")
class JsonArgumentsTest extends JournalFixture {
    private List<String> names = List.of("a", "b");

    @StoredAsJson
    public record Ranking(LinkedHashMap<String, Object> places) {}

    /** The JSON library of this module's tests. It knows only rankings, and records of one long. */
    public static final class Binding implements JsonBinding {
        @Override
        public String write(Object value, Type type) throws ReflectiveOperationException {
            if (!(value instanceof Ranking ranking)) {
                RecordComponent only = value.getClass().getRecordComponents()[0];
                return "{\"%s\":%s}"
                        .formatted(only.getName(), only.getAccessor().invoke(value));
            }
            return ranking.places().entrySet().stream()
                    .map(place -> "\"%s\":\"%s\"".formatted(place.getKey(), place.getValue()))
                    .collect(Collectors.joining(",", "{\"places\":{", "}}"));
        }

        @Override
        public Object read(String json, Type type) throws ReflectiveOperationException {
            Map<?, ?> tree = (Map<?, ?>) JsonText.parse(json, LinkedHashMap::new);
            if (type instanceof Class<?> plain && plain != Ranking.class) {
                Object only = tree.get(plain.getRecordComponents()[0].getName());
                return plain.getConstructor(long.class).newInstance(only instanceof Number n ? n.longValue() : 0L);
            }
            LinkedHashMap<String, Object> places = new LinkedHashMap<>();
            ((Map<?, ?>) tree.get("places")).forEach((name, place) -> places.put((String) name, place));
            return new Ranking(places);
        }
    }

    public interface Board {
        void show(Ranking ranking);
    }

    record Publish(Board board, Supplier<List<String>> names) implements WorkflowCode<Integer, String> {
        @Override
        public String run(Integer size, WorkflowContext wf) {
            LinkedHashMap<String, Object> places = new LinkedHashMap<>();
            names.get().forEach(name -> places.put(name, name.repeat(size)));
            board.show(new Ranking(places));
            return wf.receive("go", String.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, b, COMPLETED", "5000, b, COMPLETED", "1, c, PARKED"})
    void aReplayAcceptsTheSortedFormOfItsArgumentsAndNoOther(int size, String first, WorkflowState expected) {
        deployment = services -> {
            WorkflowRegistry registry = services.workflowRegistry();
            Board board = registry.activities(Board.class, ranking -> {}, method -> ActivityOptions.DEFAULT);
            registry.register(Publish.class, WorkflowOptions.named("publish"), () -> new Publish(board, () -> names));
        };
        workflows = open();
        // These sorted members have the bytes that an earlier version has recorded for every order.
        workflows.start(Publish.class, "k", size);
        pass(Duration.ofSeconds(2));
        names = List.of(first, "a");
        var _ = restartAll("k");

        var run = workflows.handle(Publish.class, "k");
        run.signal("go", "done");
        pass(Duration.ofSeconds(2));

        assertEquals(expected, run.describe().state(), run.describe()::toString);
    }
}
