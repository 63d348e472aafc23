package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.job.Jobs;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Stereotype;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each method that a caller can reach on an injected bean is routed, or its call fails. */
@Tag("slow")
class EveryCallTest {
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();

    @BeforeEach
    void clear() {
        SEEN.clear();
    }

    static class Hidden {
        final List<String> names = new ArrayList<>();

        @Write
        public void accept(String name) {
            names.add(name);
        }
    }

    /** Makes the container, and not Muster, subclass a bean. */
    @Stereotype
    @Retention(RetentionPolicy.RUNTIME)
    @interface MayIntercept {}

    @MayIntercept
    @Replicated
    @Singleton
    public static class Names extends Hidden implements Consumer<String> {
        @PostConstruct
        public void reset() {
            names.clear();
        }

        List<String> all() {
            return names;
        }

        Iterator<String> iterator() {
            return names.iterator();
        }

        int during(IntSupplier callback) {
            return names.size() + callback.getAsInt();
        }

        void start(@Observes Startup event) {
            SEEN.add("started");
        }

        @Override
        public String toString() {
            return names.toString();
        }
    }

    @Test
    void bridgesDefaultMethodsAndHelpersReachTheReplicatedState() {
        try (Sim sim = Sim.open(1, 3, Names.class)) {
            Names names = sim.bean("n1", Names.class);
            Consumer<String> generic = names;
            names.accept("a");
            generic.accept("b");
            names.andThen(name -> {}).accept("c");
            assertEquals(List.of("a", "b", "c"), sim.bean("n2", Names.class).all());
            assertEquals("[a, b, c]", sim.bean("n3", Names.class).toString());
            assertEquals(6, names.during(() -> names.all().size()));
            assertEquals(List.of("started", "started", "started"), SEEN);
        }
    }

    static class Journal<T> {
        final List<String> lines = new ArrayList<>();

        @Write
        public void add(T value) {
            lines.add("inherited " + value);
        }
    }

    /** Weld takes the bridge to the inherited method for a bridge to this overload, and does not override it. */
    @MayIntercept
    @Replicated
    @Singleton
    public static class Overloading extends Journal<Integer> {
        @Write
        public void add(String text) {
            lines.add("own " + text);
        }

        public List<String> lines() {
            return lines;
        }
    }

    @Test
    void anInheritedWriteThatTheContainerMissesIsReplicated() {
        try (Sim sim = Sim.open(1, 3, Overloading.class)) {
            sim.bean("n1", Overloading.class).add(1);
            sim.bean("n1", Overloading.class).add("a");
            assertEquals(
                    List.of("inherited 1", "own a"),
                    sim.bean("n2", Overloading.class).lines());
        }
    }

    @Test
    void aMethodThatIsNeitherWriteNorReadFails() throws Exception {
        try (Container container = Container.of(Names.class)) {
            Names names = container.get(Names.class);
            names.accept("a");
            for (String name : List.of("reset", "iterator")) {
                Method method = Names.class.getDeclaredMethod(name);
                String message = assertThrows(InvocationTargetException.class, () -> method.invoke(names))
                        .getCause()
                        .getMessage();
                assertTrue(message.startsWith("MUSTER-1019 Names." + name), message);
            }
            assertEquals(List.of("a"), names.all());
        }
    }

    @Dependent
    public static class Intruder {
        @Inject
        Names names;

        void clear() {
            names.reset();
        }

        int count() {
            return names.names.size();
        }
    }

    @Test
    void suchACallAndTheUseOfAFieldStopTheDeployment() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Names.class, Intruder.class))
                .getMessage();
        assertTrue(message.contains("MUSTER-1019 Intruder.clear: calls Names.reset()"), message);
        assertTrue(message.contains("MUSTER-1019 Intruder.count: uses the field Names.names"), message);
    }

    @Stereotype
    @Alternative
    @Priority(1)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Preferred {}

    @ApplicationScoped
    public static class Zero implements IntSupplier {
        @Override
        public int getAsInt() {
            return 0;
        }
    }

    abstract static class Counting implements IntSupplier {
        private int count;

        @Override
        @Replicated
        public int getAsInt() {
            return ++count;
        }
    }

    @Preferred
    @ApplicationScoped
    public static class ByStereotype extends Counting {}

    @Alternative
    @ApplicationScoped
    public static class Unselected extends Counting {}

    @Test
    void theContainerSelectsAsItDoesWithoutReplication() {
        try (Container container = Container.of(Zero.class, ByStereotype.class)) {
            assertEquals(1, container.get(IntSupplier.class).getAsInt());
        }
        try (Container container = Container.of(Zero.class, Unselected.class)) {
            assertEquals(0, container.get(IntSupplier.class).getAsInt());
        }
        try (Container container =
                Container.with(Map.of(), weld -> weld.addAlternative(Unselected.class), Zero.class, Unselected.class)) {
            assertEquals(1, container.get(IntSupplier.class).getAsInt());
        }
    }

    @ApplicationScoped
    public static class Ticks {
        private int count;

        @Replicated
        @ClusterScheduled(every = "10s")
        void tick() {
            count++;
        }

        int count() {
            return count;
        }
    }

    @Test
    void theRemedyForATimerFiresOnceInTheCluster() {
        try (Sim sim = Sim.open(1, 3, Ticks.class)) {
            sim.advance(Duration.ofSeconds(35));
            int before = sim.bean("n1", Ticks.class).count();
            sim.advance(Duration.ofSeconds(50));
            assertEquals(before + 5, sim.bean("n2", Ticks.class).count());
        }
    }

    static class HiddenWork {
        @Activity
        public void accept(String step) {
            SEEN.add(step);
        }
    }

    public interface DefaultWork {
        @ClusterScheduled(every = "1s")
        default void tick() {
            SEEN.add("schedule");
        }

        @Job
        default void mail(String address) {
            SEEN.add("job");
        }

        @TopicConsumer(topic = "news")
        default void read(String message) {
            SEEN.add("consumer");
        }
    }

    @ApplicationScoped
    public static class Work extends HiddenWork implements Consumer<String>, DefaultWork {}

    @Workflow
    public static class Flow implements WorkflowCode<String, String> {
        @Inject
        Work work;

        @Inject
        Consumer<String> generic;

        @Override
        public String run(String input, WorkflowContext context) {
            work.accept("inherited");
            generic.accept("bridged");
            context.sleep(Duration.ofSeconds(20));
            return input;
        }
    }

    @Dependent
    public static class Desk {
        @Inject
        @Named("news")
        DurableTopic<String> news;
    }

    @Test
    void inheritedWorkRunsOnce() {
        try (Sim sim = Sim.open(1, 1, Work.class, Flow.class, Desk.class)) {
            sim.advance(Duration.ofSeconds(5));
            sim.bean("n1", Workflows.class).start(Flow.class, "a", "a");
            sim.bean("n1", Jobs.class).enqueue(Work::mail, "a");
            sim.bean("n1", Desk.class).news.publish("a");
            sim.advance(Duration.ofSeconds(10));
            sim.restart("n1");
            sim.advance(Duration.ofSeconds(30));
            assertTrue(SEEN.contains("schedule"));
            assertEquals(
                    List.of("bridged", "consumer", "inherited", "job"),
                    SEEN.stream()
                            .filter(each -> !each.equals("schedule"))
                            .sorted()
                            .toList());
        }
    }
}
