package io.muster.cdi.service.addon;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the calls that run code on another thread. Types are matched by name, so no library is needed. */
final class ThreadStarts {
    private static final String CONCURRENT = "java\\.util\\.concurrent\\.";

    /** Matches a call whose name and descriptor start with {@code methods}, on a subtype of one of {@code types}. */
    private record Rule(Pattern types, Pattern methods) {
        Rule(String types, String methods) {
            this(Pattern.compile(types), Pattern.compile(methods));
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule("java\\.lang\\.Thread(\\$Builder)?", "start(VirtualThread)?\\("),
            new Rule(
                    CONCURRENT + "Executor",
                    "(execute|(lazy|external)Submit|(submit|invoke|schedule)\\w*|\\w+Async)\\("),
            new Rule(CONCURRENT + "CompletionService", "submit\\("),
            new Rule(CONCURRENT + "CompletionStage", "(\\w+Async|orTimeout|completeOnTimeout)\\("),
            new Rule(CONCURRENT + "ForkJoinTask", "(fork|invokeAll)\\("),
            new Rule(CONCURRENT + "StructuredTaskScope", "fork\\("),
            new Rule(CONCURRENT + "SubmissionPublisher", "(submit|offer|consume|subscribe)\\("),
            new Rule(CONCURRENT + "ConcurrentHashMap", "(forEach|search|reduce)\\w*\\(J"),
            new Rule("java\\.util\\.Timer", "schedule"),
            new Rule("java\\.util\\.Arrays", "parallel"),
            new Rule("java\\.util\\.Collection", "parallelStream\\("),
            new Rule("java\\.util\\.stream\\.BaseStream", "parallel\\("),
            new Rule("java\\.util\\.stream\\.Gatherers", "mapConcurrent\\("),
            new Rule("java\\.net\\.http\\.HttpClient", "sendAsync\\("),
            new Rule("jakarta\\.enterprise\\.event\\.Event", "fireAsync\\("),
            new Rule("jakarta\\.ejb\\.TimerService", "create"),
            new Rule("jakarta\\.servlet\\.AsyncContext", "start\\("),
            new Rule("jakarta\\.ws\\.rs\\.client\\.Invocation(\\$Builder)?", "(async|rx|submit)\\("),
            new Rule("io\\.smallrye\\.mutiny\\..*", "(emitOn|runSubscriptionOn|delayIt|ticks)\\("),
            new Rule(
                    "(reactor\\.core|io\\.reactivex)\\..*",
                    "(subscribeOn|publishOn|observeOn|runOn|interval|delay\\w*)\\("),
            new Rule("io\\.helidon\\.common\\.reactive\\..*", "(observeOn|interval|timer)\\("),
            new Rule("io\\.helidon\\.faulttolerance\\.Async", "invoke"),
            new Rule("io\\.vertx\\..*", "(executeBlocking\\w*|runOnContext|setTimer|setPeriodic)\\("));

    private ThreadStarts() {}

    /** Returns whether a call of the JDK or of a known library starts work on another thread. */
    static boolean matches(Class<?> owner, ClassFile.Use call) {
        return RULES.stream()
                .anyMatch(rule -> rule.methods().matcher(call.method()).lookingAt() && isSubtype(owner, rule.types()));
    }

    private static boolean isSubtype(Class<?> type, Pattern names) {
        return names.matcher(type.getName()).matches()
                || Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .anyMatch(parent -> isSubtype(parent, names));
    }

    /** Returns whether code passes the constant {@code true} as the {@code parallel} flag of {@code StreamSupport}. */
    static boolean createsParallelStream(MethodBody body) {
        List<MethodBody.Instruction> code = body.instructions();
        for (int i = 1; i < code.size(); i++) {
            ClassFile.Use use = code.get(i).use();
            if (use != null
                    && use.owner().equals("java/util/stream/StreamSupport")
                    && code.get(i - 1).opcode() == Opcode.ICONST_1) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the container runs a method on another thread, as EJB, Concurrency and Fault Tolerance can. */
    static boolean isAsynchronous(Class<?> bean, Method method) {
        return !Modifier.isStatic(method.getModifiers())
                && Stream.of(method, method.getDeclaringClass(), bean)
                        .flatMap(element -> Stream.of(element.getAnnotations()))
                        .map(annotation -> annotation.annotationType().getSimpleName())
                        .anyMatch(name -> name.equals("Asynchronous") || name.equals("AsynchronousNonBlocking"));
    }
}
