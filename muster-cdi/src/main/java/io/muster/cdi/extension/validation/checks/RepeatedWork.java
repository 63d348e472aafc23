package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.Activity;
import io.muster.cdi.Job;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentWarnings;
import java.lang.annotation.Annotation;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Recognizes the work that Muster repeats after a failure, and the writes in it that are right without a key. */
public final class RepeatedWork {
    private static final String MESSAGE = "io/muster/service/topic/TopicMessage";

    private RepeatedWork() {}

    /** Returns whether a method is a job, an activity or an entity's call with {@code sql = true}. */
    public static boolean isSqlStep(Class<?> bean, Method method) {
        Job job = method.getAnnotation(Job.class);
        Activity activity = method.getAnnotation(Activity.class);
        return (job != null && job.sql()) || (activity != null && activity.sql()) || isRpcWith("sql", bean, method);
    }

    /** Returns whether a method implements an entity's {@code @Rpc} method that has a boolean attribute set. */
    public static boolean isRpcWith(String attribute, Class<?> bean, Method method) {
        return CopyObjects.supertypes(bean).stream()
                .filter(Class::isInterface)
                .flatMap(type -> ClassMembers.declared(type::getDeclaredMethods).stream())
                .filter(declared -> declared.getName().equals(method.getName()))
                .flatMap(declared -> Stream.of(declared.getAnnotations()))
                // By name, because the checks of beans do not depend on the services.
                .filter(annotation -> annotation.annotationType().getName().equals("io.muster.service.entity.Rpc"))
                .anyMatch(rpc -> isSet(rpc, attribute));
    }

    private static boolean isSet(Annotation annotation, String attribute) {
        try {
            return Objects.equals(
                    annotation.annotationType().getMethod(attribute).invoke(annotation), true);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + annotation, e);
        }
    }

    static boolean isRepeated(Class<?> bean, Method method) {
        return advice(bean, method, "").isPresent();
    }

    /** Reports, as a code and a text, a call that each attempt of a method would apply again. */
    static void check(Class<?> bean, Method method, DataFlow flow, Trace.Call call, BiConsumer<String, String> warn) {
        advice(bean, method, call.effect().where())
                .filter(_ -> call.effect().write()
                        && !decidesKey(flow, call)
                        && !usesResult(flow, call)
                        && !passesOffset(flow, call))
                .ifPresent(text -> warn.accept(DeploymentWarnings.RETRIED_WRITE, text));
    }

    /** Returns why Muster repeats a method and which key its write needs, or empty if it does not. */
    private static Optional<String> advice(Class<?> bean, Method method, String write) {
        Job job = method.getAnnotation(Job.class);
        Activity activity = method.getAnnotation(Activity.class);
        TopicConsumer consumer = method.getAnnotation(TopicConsumer.class);
        String role;
        String key = "step.key()), where step is an injected ActivityContext";
        if (consumer != null && consumer.durable()) {
            role = "is a durable consumer";
            key = "\"" + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                    + "/\" + message.offset()), where message is a TopicMessage";
        } else if (isSqlStep(bean, method)) {
            role = "is an SQL step";
            key = job == null && activity == null ? "key), with a key that identifies the call" : key;
        } else if ((job != null && job.retries() > 0) || (activity != null && activity.retries() > 0)) {
            role = "has retries";
        } else {
            return Optional.empty();
        }
        return Optional.of(role + " and calls the write " + write + ", which each attempt would apply again. Call it"
                + " inside CallOptions.key(" + key + ". For several writes, append a name or an item's id to the key."
                + " If a repetition is harmless, use CallOptions.withoutKey()");
    }

    /**
     * Returns whether a write is inside a block that gives it a lasting key, or says that it needs none. Options that
     * another method has made count as such.
     */
    private static boolean decidesKey(DataFlow flow, Trace.Call call) {
        return call.site().path().stream().anyMatch(step -> {
            List<Instruction> code = flow.sites().around(step);
            List<Instruction> before = code.subList(0, step.index());
            int made = IntStream.range(0, before.size())
                    .filter(at ->
                            CallerRoleCheck.isOption(before.get(at), "key|optionalKey|withoutKey|within|reading.*"))
                    .max()
                    .orElse(-1);
            return CallerRoleCheck.isOption(code.get(step.index()), "run|call")
                    && (made < 0
                            || (CallerRoleCheck.isOption(before.get(made), ".*[kK]ey")
                                    && statementBefore(code, made).noneMatch(RepeatedWork::draws)));
        });
    }

    private static boolean draws(Instruction instruction) {
        ClassFile.Use use = instruction.use();
        return use != null
                && (use.name().equals("randomUUID")
                        || CallTable.verdict(use.owner(), use.method()).alwaysDiffers());
    }

    /** Returns the instructions that precede one in its statement, from the last to the first. */
    private static Stream<Instruction> statementBefore(List<Instruction> code, int index) {
        return code.subList(0, index).reversed().stream().takeWhile(each -> !endsStatement(each));
    }

    /** Returns whether the caller of a write uses its result, which may tell it of an earlier attempt. */
    private static boolean usesResult(DataFlow flow, Trace.Call call) {
        if (call.effect().method().getReturnType() == void.class) {
            return false;
        }
        for (Site step : call.site().path().reversed()) {
            List<Instruction> code = flow.sites().around(step);
            ClassFile.Use use = flow.sites().use(step);
            if (use == null || use.descriptor().endsWith(")V")) {
                return false;
            }
            int at = step.index() + 1;
            while (isConversion(code.get(at))) {
                at++;
            }
            Instruction next = code.get(at);
            if (next.is(Opcode.Kind.STORE)) {
                return code.stream().skip(at).anyMatch(later -> loads(later, next));
            }
            if (!next.is(Opcode.Kind.RETURN)) {
                return next.opcode() != Opcode.POP && next.opcode() != Opcode.POP2;
            }
        }
        return true;
    }

    private static boolean isConversion(Instruction instruction) {
        ClassFile.Use use = instruction.use();
        return instruction.opcode() == Opcode.CHECKCAST
                || (use != null
                        && use.owner().startsWith("java/lang/")
                        && use.name().equals("valueOf"));
    }

    /** Returns whether a write gets the offset of a message, by which it can recognize a repetition. */
    private static boolean passesOffset(DataFlow flow, Trace.Call call) {
        return call.effect().method().getParameterCount() > 0
                && call.site().path().stream().anyMatch(step -> {
                    List<Instruction> code = flow.sites().around(step);
                    List<Instruction> stores = IntStream.range(1, code.size())
                            .filter(at -> readsOffset(code.get(at - 1)))
                            .mapToObj(code::get)
                            .filter(each -> each.is(Opcode.Kind.STORE))
                            .toList();
                    return statementBefore(code, step.index())
                            .anyMatch(
                                    each -> readsOffset(each) || stores.stream().anyMatch(store -> loads(each, store)));
                });
    }

    private static boolean loads(Instruction instruction, Instruction store) {
        return instruction.is(Opcode.Kind.LOAD) && instruction.operand() == store.operand();
    }

    private static boolean readsOffset(Instruction instruction) {
        ClassFile.Use use = instruction.use();
        return use != null && use.owner().equals(MESSAGE) && use.name().equals("offset");
    }

    private static boolean endsStatement(Instruction instruction) {
        ClassFile.Use use = instruction.use();
        return instruction.is(Opcode.Kind.STORE)
                || instruction.opcode() == Opcode.POP
                || (use != null
                        && use.descriptor().endsWith(")V")
                        && !use.name().equals("<init>"));
    }
}
