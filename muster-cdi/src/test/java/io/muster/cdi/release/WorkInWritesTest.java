package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.bytecode.ApplicationContent;
import io.muster.bytecode.MethodFingerprints;
import io.muster.bytecode.OwnClasses;
import io.muster.bytecode.WorkStarts;
import io.muster.bytecode.WriteInputs;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the class files tell about a write that starts work. */
@Tag("slow")
class WorkInWritesTest {
    private static final long OPEN = 0;

    private static final String APPLICATION = """
            package shop;
            import io.muster.cdi.*;
            import io.muster.service.job.*;
            import io.muster.service.topic.*;
            import io.muster.service.workflow.*;
            import jakarta.enterprise.event.*;
            import jakarta.inject.*;
            import java.time.*;
            class Mailer { @Job(name = "mail") void send(String to) { System.getProperty("server 1"); } }
            @Workflow class Trial implements WorkflowCode<String, String> {
                public String run(String to, WorkflowContext wf) { return "step 1"; }
            }
            record Joined(String to) {}
            class Letters { static void welcome(Jobs jobs, String to) { jobs.enqueue(Mailer::send, to); } }
            class Club {
                @Inject Jobs jobs;
                @Inject @Deterministic Clock clock;
                @Inject @Named("news") DurableTopic<String> topic;
                private final transient Workflows workflows;
                private transient JobType<String> mail;
                int state;
                @Inject Club(Workflows given) { workflows = given; }
                @jakarta.annotation.PostConstruct void init() { mail = jobs.of(Mailer::send); }
                @Write void join(String to) {
                    state += 1000;
                    Letters.welcome(jobs, to);
                    mail.enqueue(to, to, StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));
                    workflows.start(Trial.class, to, to + clock.instant());
                    topic.publish(to);
                    /*write*/
                }
                /*member*/
            }
            interface Notifier { void tell(String to); }
            class TopicNotifier implements Notifier {
                @Inject Topics topics;
                public void tell(String to) { topics.durable("audit", String.class).publish(to); }
            }
            class Desk {
                @Inject Club club;
                @Inject Jobs jobs;
                @Inject Workflows workflows;
                @Inject Notifier notifier;
                @Inject Event<Joined> events;
                void post(String to) { save(to); notifier.tell(to); events.fire(new Joined(to)); }
                private void save(String to) { club.join(to); }
                void joined(@Observes Joined event) { workflows.start(Trial.class, event.to(), event.to()); }
                void resend(String to) { Letters.welcome(jobs, to); }
                /*producer*/
            }
            """;

    @TempDir
    Path directory;

    private record Found(long reach, Map<String, Integer> inWrite, Map<String, Integer> inCallers) {}

    private Found read(String part, String replacement) throws Exception {
        Path out = Files.createTempDirectory(directory, "classes");
        Path source = Files.writeString(directory.resolve("Source.java"), APPLICATION.replace(part, replacement));
        String[] arguments = {"-proc:none", "-d", out.toString(), source.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {out.toUri().toURL()}, getClass().getClassLoader())) {
            List<Class<?>> beans = new ArrayList<>();
            for (String name : List.of("Club", "Desk", "Mailer", "Trial", "TopicNotifier")) {
                beans.add(loader.loadClass("shop." + name));
            }
            Class<?> club = beans.getFirst();
            Method join = club.getDeclaredMethod("join", String.class);
            OwnClasses classes = new OwnClasses(
                    ApplicationContent.of(List.of(club)),
                    field -> field.getName().equals("state"));
            WriteInputs inputs = new WriteInputs(classes, beans);
            inputs.add(club, join);
            WorkStarts starts = new WorkStarts(classes, inputs, List.of(join));
            return new Found(
                    new MethodFingerprints(classes, inputs).reach(club, join).orElse(OPEN),
                    starts.in(join),
                    starts.beside(join));
        }
    }

    @Test
    void theProofCoversTheNamesOfWorkAndNotItsCode() throws Exception {
        long before = read("", "").reach();
        assertNotEquals(OPEN, before);
        assertEquals(before, read(" 1\"", " 2\"").reach());
        Map<String, String> edits = Map.of(
                "\"mail\"", "\"letter\"", "@Workflow", "@Workflow(name = \"other\")", "news", "olds", "1000", "2000");
        for (Map.Entry<String, String> edit : edits.entrySet()) {
            long after = read(edit.getKey(), edit.getValue()).reach();
            assertNotEquals(before, after, edit.getValue());
            assertNotEquals(OPEN, after, edit.getValue());
        }
    }

    @Test
    void theProofCoversAWriteThatMovesAJob() throws Exception {
        assertNotEquals(
                OPEN,
                read("/*write*/", "mail.reschedule(to, to, StartOptions.DEFAULT);")
                        .reach());
    }

    @Test
    void whatMusterDoesNotSupplyStillPreventsTheProof() throws Exception {
        assertEquals(OPEN, read("@Deterministic", "").reach());
        assertEquals(OPEN, read("/*write*/", "jobs.missing();").reach());
        assertEquals(OPEN, read("/*write*/", "new Mailer().send(to);").reach());
        assertEquals(
                OPEN,
                read("/*member*/", "void use(JobType<String> other) { mail = other; }")
                        .reach());
        assertEquals(
                OPEN,
                read("/*producer*/", "@jakarta.enterprise.inject.Produces Jobs own() { return null; }")
                        .reach());
    }

    @Test
    void startsAreCountedForTheWriteAndForItsCallers() throws Exception {
        Found found = read("", "");
        assertEquals(Map.of("job mail", 2, "workflow Trial", 1, "topic news", 1), found.inWrite());
        assertEquals(Map.of("workflow Trial", 1, "topic audit", 1), found.inCallers());
    }
}
