package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Activity;
import io.muster.cdi.Container;
import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.UnaryOperator;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IndirectWorkflowCodeTest {
    interface Mailer {
        String send(String text);
    }

    @ApplicationScoped
    static class Post {
        @Activity
        String deliver(String text) {
            return "sent " + text;
        }
    }

    @ApplicationScoped
    @Named("forwarding")
    static class Forwarding implements Mailer {
        @Inject
        Post post;

        @Inject
        @Named("selfCalling")
        Mailer unused;

        @Override
        public String send(String text) {
            return post.deliver(text);
        }
    }

    abstract static class Template implements Mailer {
        @Override
        public String send(String text) {
            return transmit(text);
        }

        abstract String transmit(String text);
    }

    @ApplicationScoped
    @Named("selfCalling")
    static class SelfCalling extends Template {
        @Override
        @Activity
        String transmit(String text) {
            return text;
        }
    }

    @ApplicationScoped
    static class Replaced implements UnaryOperator<String> {
        @Override
        public String apply(String text) {
            return CompletableFuture.supplyAsync(() -> text).join();
        }
    }

    @ApplicationScoped
    @Alternative
    @Priority(1)
    static class Replacement implements UnaryOperator<String> {
        @Inject
        Replacement self;

        @Override
        public String apply(String text) {
            return self.shout(text);
        }

        @Activity
        String shout(String text) {
            return text + "!";
        }
    }

    @Workflow
    static class Correct implements WorkflowCode<String, String> {
        @Inject
        @Named("forwarding")
        Mailer mailer;

        @Inject
        UnaryOperator<String> style;

        @Override
        public String run(String text, WorkflowContext wf) {
            return mailer.send(style.apply(text));
        }
    }

    @Workflow
    static class ByConstructor implements WorkflowCode<String, String> {
        private final Mailer mailer;

        @Inject
        ByConstructor(@Named("selfCalling") Mailer mailer) {
            this.mailer = mailer;
        }

        @Override
        public String run(String text, WorkflowContext wf) {
            return mailer.send(text);
        }
    }

    @Workflow
    static class ByLookup implements WorkflowCode<String, String> {
        @Inject
        Instance<UnaryOperator<String>> style;

        @Override
        public String run(String text, WorkflowContext wf) {
            return style.get().apply(text);
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Asynchronous {}

    @ApplicationScoped
    static class Background {
        @Asynchronous
        void later() {}
    }

    static class Poller {
        Poller() {
            Thread.startVirtualThread(() -> {});
        }
    }

    @Workflow
    static class Threads implements WorkflowCode<String, String> {
        @Inject
        Event<String> events;

        @Inject
        Background background;

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // never runs
        public String run(String text, WorkflowContext wf) throws Exception {
            ForkJoinPool.commonPool().invokeAny(List.of(() -> text));
            ForkJoinTask.adapt(() -> text).fork();
            CompletionStage<String> stage = events.fireAsync(text);
            stage.thenApplyAsync(String::strip);
            new Timer().schedule((TimerTask) null, 1);
            Thread.ofVirtual().start(() -> {});
            Arrays.parallelSetAll(new int[1], index -> index);
            background.later();
            new Poller();
            return StreamSupport.stream(List.of(text).spliterator(), true)
                    .toList()
                    .getFirst();
        }
    }

    @Test
    void forwardingBeansDeployBesideImplementationsThatAreNotUsedThere() throws Exception {
        try (Container container = Container.with(
                Map.of("muster.shards", "1"),
                Correct.class,
                Post.class,
                Forwarding.class,
                SelfCalling.class,
                Replaced.class,
                Replacement.class)) {
            assertEquals(
                    "sent hi!", container.get(Workflows.class).execute(Correct.class, "k", "hi", Timeouts.seconds(30)));
        }
    }

    @Test
    void mistakesBehindInterfacesAndAllKindsOfThreadsAreRefused() {
        String message = assertThrows(
                        RuntimeException.class,
                        () -> Container.of(
                                ByConstructor.class,
                                ByLookup.class,
                                Threads.class,
                                Background.class,
                                Post.class,
                                Forwarding.class,
                                SelfCalling.class,
                                Replaced.class))
                .getMessage();
        for (String expected : List.of(
                "ByConstructor.run: reaches a call of SelfCalling.transmit from its own class",
                "ByLookup.run: calls CompletableFuture.supplyAsync in Replaced.apply",
                "calls ForkJoinPool.invokeAny",
                "calls ForkJoinTask.fork",
                "calls Event.fireAsync",
                "calls CompletionStage.thenApplyAsync",
                "calls Timer.schedule",
                "calls Thread.startVirtualThread in Poller.<init>",
                "OfVirtual.start",
                "calls Arrays.parallelSetAll",
                "calls the asynchronous method Background.later",
                "creates a parallel stream")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
        assertFalse(message.contains("Post.deliver"), message);
    }
}
