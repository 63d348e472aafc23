package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RecursiveAction;
import java.util.concurrent.RecursiveTask;
import java.util.concurrent.ThreadFactory;
import java.util.regex.Pattern;

/** Traces the calls by which a write can escape the key of its block: to another thread, or under a key of its own. */
record KeyTracing(DataFlow flow) {
    /** The types that run the tasks which they get, or which they are, on another thread. */
    private static final List<Class<?>> RUNNERS = List.of(
            Executor.class,
            CompletionService.class,
            Future.class,
            Thread.class,
            Thread.Builder.class,
            ThreadFactory.class,
            Timer.class);

    private static final Pattern RUNS = Pattern.compile("execute|submit|schedule\\w*|invoke(All|Any)?|fork|adapt"
            + "|start(VirtualThread)?|unstarted|newThread|completeAsync|<init>");

    private static final Pattern OTHER_RUNNERS = Pattern.compile("[\\w/]+\\.(supplyAsync|runAsync)"
            + "|java/util/concurrent/StructuredTaskScope[$\\w]*\\.fork"
            + "|io/vertx/[\\w/]+\\.(executeBlocking|runOnContext|setTimer)");

    /** The calls, besides the changes of services, whose texts select the target or the key of a write. */
    private static final Pattern NAMES = Pattern.compile(
            "io/muster/(cdi/CallOptions\\.(key|optionalKey)|service/entity/(Entities\\.(get|ref)|EntityRef\\.key))");

    private record Task(Class<?> type, String method, String descriptor) {}

    private static final List<Task> TASKS = List.of(
            new Task(Runnable.class, "run", "()V"),
            new Task(Callable.class, "call", "()" + Descriptor.OBJECT),
            new Task(RecursiveAction.class, "compute", "()V"),
            new Task(RecursiveTask.class, "compute", "()" + Descriptor.OBJECT));

    /** Traces one call of a caller. The receiver, if there is one, is the first argument. */
    void onCall(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) throws IOException {
        String call = use.owner() + "." + use.name();
        if (OTHER_RUNNERS.matcher(call).matches()
                || (RUNS.matcher(use.name()).matches()
                        && RUNNERS.stream().anyMatch(type -> type.isAssignableFrom(owner)))) {
            flow.trace().threadChanges.add(context.site());
            for (Value argument : arguments) {
                run(context, argument.or(flow.heap().load(argument, Heap.ELEMENTS)));
            }
        } else if (use.owner().startsWith("io/smallrye/mutiny/")) {
            arguments.forEach(each -> flow.trace().earlierSteps.merge(context.site(), each, Value::or));
        } else if (CompletionStage.class.isAssignableFrom(owner) && !arguments.isEmpty()) {
            // A stage runs its callbacks in its own way, whichever other stages they wait for.
            Value first = arguments.getFirst();
            Value earlier = use.name().endsWith("Of") ? flow.heap().load(first, Heap.ELEMENTS) : first;
            flow.trace().earlierSteps.merge(context.site(), earlier, Value::or);
        } else if (NAMES.matcher(call).matches()
                || CallTable.CHANGES_SERVICE.matcher(call).matches()) {
            traceKeys(context, use, arguments);
        }
    }

    private void run(Context context, Value tasks) throws IOException {
        for (HeapObject object : tasks.objects()) {
            Class<?> type = switch (object) {
                case HeapObject.Local created -> created.type();
                case HeapObject.Shared shared -> shared.type();
                default -> null;
            };
            for (Task task : TASKS) {
                if (object instanceof HeapObject.Lambda lambda
                        ? lambda.method().equals(task.method)
                        : type != null && flow.application().contains(type) && task.type.isAssignableFrom(type)) {
                    var use =
                            new ClassFile.Use(Opcode.INVOKEVIRTUAL, task.type.getName(), task.method, task.descriptor);
                    flow.calls().call(context, use, List.of(Value.of(object)));
                }
            }
        }
    }

    /** The values of a service are generic, so each text among the parameters is a key or a name. */
    private void traceKeys(Context context, ClassFile.Use use, List<Value> arguments) throws IOException {
        List<String> types = Descriptor.of(use.descriptor()).parameters();
        List<Value> given = arguments.subList(arguments.size() - types.size(), arguments.size());
        Value keys = Value.NONE;
        for (int i = 0; i < types.size(); i++) {
            if (types.get(i).equals(String.class.descriptorString())) {
                keys = keys.or(given.get(i));
            } else if (i == 1 && use.name().equals("startAll")) {
                keys = keys.or(flow.heap().load(given.get(i), Heap.KEYS));
            } else if (i == 1 && use.name().equals("enqueueAll")) {
                for (HeapObject object : given.get(i).objects()) {
                    if (object instanceof HeapObject.Lambda lambda) {
                        Value element = flow.heap().load(given.getFirst(), Heap.ELEMENTS);
                        keys = keys.or(flow.calls().apply(context, lambda, List.of(element)));
                    }
                }
            }
        }
        keys.sources().stream()
                .filter(source -> source.kind().alwaysDiffers())
                .findFirst()
                .ifPresent(source -> flow.trace().drawnKeys.add(new Trace.DrawnKey(context.site(), use, source)));
    }
}
