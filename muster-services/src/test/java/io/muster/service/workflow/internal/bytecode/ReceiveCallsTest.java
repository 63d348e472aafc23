package io.muster.service.workflow.internal.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bytecode.ClassFile;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ReceiveCallsTest {
    enum Names {
        BY_ENUM
    }

    record Note(String text) {}

    static final class Constants {
        static final String NAME = "constant";
        static final Class<Note> TYPE = Note.class;

        private Constants() {}
    }

    static final class Waits {
        private Waits() {}

        static <T> T patiently(long days, WorkflowContext wf, String name, Class<T> type) {
            return wf.receive(name, type, Duration.ofDays(days)).orElseThrow();
        }
    }

    static class Parent {
        void inherited(WorkflowContext wf) {
            wf.receive("inherited", Double.class);
        }
    }

    static final class Child implements WorkflowCode<Long, String> {
        @Override
        public String run(Long input, WorkflowContext wf) {
            return wf.receive("of-the-child", String.class);
        }
    }

    static final class Busy extends Parent implements WorkflowCode<Long, String> {
        @Override
        public String run(Long input, WorkflowContext wf) {
            wf.receive(Constants.NAME, Constants.TYPE);
            wf.receive(Names.BY_ENUM.name(), int.class);
            wf.receiveRequest("limit", Note.class, input > 5 ? Duration.ofDays(input * 2) : Duration.ZERO);
            wf.receive(input == 1 ? "either" : "or", String.class);
            wf.receive(
                    "switch",
                    Long.class,
                    switch (input.intValue()) {
                        case 1, 2, 3 -> Duration.ofMillis((long) (input * 1.5));
                        default -> Duration.ZERO;
                    });
            String local = "local";
            try {
                wf.compensate(() -> wf.receive("lambda", Boolean.class));
            } catch (IllegalStateException e) {
                wf.receive(local, Note.class);
            }
            wf.receive("computed-" + input, Note.class);
            note(wf, "forwarded");
            return wf.child(Child.class, input).join();
        }

        private void note(WorkflowContext wf, String name) {
            Waits.patiently(3, wf, name, Note.class);
        }
    }

    private static Set<String> scan(Class<?> type) {
        Set<String> found = new TreeSet<>();
        ReceiveCalls.scan(type, (name, value) -> found.add(name + " " + value.getSimpleName()));
        return found;
    }

    @Test
    void constantsAreFollowedThroughBranchesFieldsAndMethods() {
        assertEquals(
                new TreeSet<>(List.of(
                        "constant Note",
                        "BY_ENUM Integer",
                        "limit Note",
                        "either String",
                        "or String",
                        "switch Long",
                        "lambda Boolean",
                        "local Note",
                        "forwarded Note",
                        "inherited Double")),
                scan(Busy.class));
    }

    @Test
    void theInstructionsOfLargeClassesAreDecodedToTheirEnd() throws IOException {
        for (Class<?> type : List.of(BigDecimal.class, Pattern.class, ConcurrentHashMap.class, Math.class)) {
            Set<String> called = new TreeSet<>();
            ClassFile file = ClassFile.of(type);
            ConstantFlow.Program program = new ConstantFlow.Program() {
                @Override
                public Set<ConstantFlow.Value> read(ClassFile.Use field) {
                    return Set.of();
                }

                @Override
                public void write(ClassFile.Use field, Set<ConstantFlow.Value> values) {}

                @Override
                public void call(ClassFile.Use method, List<Set<ConstantFlow.Value>> arguments) {
                    called.add(method.name());
                }
            };
            for (String method : file.methods()) {
                new ConstantFlow(program).run(file.body(method));
            }
            assertEquals(true, called.contains("<init>"), type::getName);
        }
    }
}
