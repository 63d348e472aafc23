package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow.Findings;
import io.muster.cdi.extension.validation.flow.FieldModel.Edit;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the methods of libraries that the {@link CallTable} does not list, each in an analysis of its own. A method is
 * safe if that analysis ends within its budget, finds no input, and changes nothing that outlives the call.
 *
 * <p>A finding is only a doubt, because a library has paths that an application never takes.
 */
public final class LibraryCode {
    static final String UNRESOLVED = "its implementation is unknown";

    private static final int METHODS_MAX = 300;

    private final LocalFields local;
    private final CallChain outside = new CallChain(Object.class, "call()", false);
    private final Map<Question, Summary> summaries = new HashMap<>();

    /**
     * What is known of a call.
     *
     * @param doubt why it is not known to be safe, or null
     * @param results the objects that it may return, as far as they are known
     * @param returnsContext whether its result depends on the request or the thread
     */
    public record Summary(@Nullable String doubt, Set<HeapObject> results, boolean returnsContext) {
        static final Summary SAFE = new Summary(null, Set.of(), false);

        Summary(String doubt) {
            this(doubt, Set.of(), false);
        }
    }

    private record Question(Class<?> type, String method, List<Value> arguments, boolean inRead) {}

    /** Creates a reader. The analyses of {@code local} must interpret libraries. */
    LibraryCode(LocalFields local) {
        this.local = local;
    }

    /** Returns the class of an object, or null if it is unknown. */
    public static @Nullable Class<?> exactClass(HeapObject object) {
        return switch (object) {
            case HeapObject.Local created -> created.type();
            case HeapObject.Shared shared -> shared.type();
            default -> null;
        };
    }

    /** Returns whether a final static field has the same value on all nodes. */
    boolean isConstant(Field field) {
        return !local.flow(DataFlow.Role.INITIALIZER).application().contains(field.getDeclaringClass())
                || (local.initial(field).sources().isEmpty() && !local.unread().contains(field.getDeclaringClass()));
    }

    /**
     * Reads the code of a call.
     *
     * @param inRead whether only a change of the state counts
     */
    public Summary of(Class<?> type, ClassFile.Use use, List<Value> arguments, boolean inRead) {
        List<Value> standIns = new ArrayList<>();
        for (Value argument : arguments) {
            boolean isReceiver = standIns.isEmpty() && use.opcode() != Opcode.INVOKESTATIC;
            standIns.add(Value.of(standIn(argument, isReceiver ? type : null, standIns.size(), inRead)));
        }
        Question question = new Question(type, use.method(), standIns, inRead);
        if (!summaries.containsKey(question) && summaries.size() >= METHODS_MAX) {
            return new Summary("the check reads at most " + METHODS_MAX + " methods of libraries for a bean");
        }
        return summaries.computeIfAbsent(question, this::read);
    }

    /** Returns an object that tells only how long an argument lives, so that similar calls share an analysis. */
    private HeapObject standIn(Value argument, @Nullable Class<?> receiver, int position, boolean inRead) {
        if (inRead && argument.has(HeapObject.State.class)) {
            return new HeapObject.State("an argument");
        }
        if (receiver != null && CallVerdicts.outlivesCall(argument)) {
            return new HeapObject.Shared(receiver, argument.objects().contains(new HeapObject.Shared(receiver, true)));
        }
        // The caller's analysis interprets its lambdas, and a call on a blank has no target.
        if (argument.has(HeapObject.Lambda.class)) {
            return new HeapObject.Blank();
        }
        return argument.objects().stream()
                .filter(object -> object instanceof HeapObject.Shared
                        || object instanceof HeapObject.Held
                        || object instanceof HeapObject.Bean)
                .findFirst()
                .orElseGet(() -> new HeapObject.Local(
                        new Site(outside, position),
                        receiver != null || argument.objects().size() != 1
                                ? receiver
                                : exactClass(argument.objects().iterator().next())));
    }

    /** Returns a new analysis that interprets both the application and libraries. */
    DataFlow flow() {
        return local.flow(DataFlow.Role.WRITE);
    }

    private Summary read(Question call) {
        DataFlow flow = local.flow(call.inRead() ? DataFlow.Role.READ : DataFlow.Role.WRITE);
        try {
            Class<?> owner = flow.application().declaring(call.type(), call.method());
            if (owner == null) {
                return new Summary(UNRESOLVED);
            }
            Findings findings = flow.analyze(List.of(new DataFlow.Entry(owner, call.method(), call.arguments())));
            if (call.inRead()
                    && !(findings.changes().isEmpty()
                            && flow.trace().calledWrites.isEmpty())) {
                return new Summary("it changes its argument");
            }
            Optional<String> doubt = call.inRead()
                    ? findings.sources().stream()
                            .filter(source -> source.kind() == Kind.UNKNOWN && source.field() == null)
                            .map(LibraryCode::uses)
                            .findFirst()
                    : doubt(flow, findings, _ -> true);
            return new Summary(
                    doubt.orElse(null),
                    flow.returned().objects(),
                    findings.reached().keySet().stream()
                            .anyMatch(source -> source.kind() == Kind.REQUEST || source.kind() == Kind.THREAD_LOCAL));
        } catch (IOException | RuntimeException | LinkageError e) {
            return new Summary("its code cannot be read to its end");
        }
    }

    /** Returns the first input or lasting change that an analysis has found. */
    static Optional<String> doubt(DataFlow flow, Findings findings, Predicate<Nondeterminism> counts) {
        Stream<String> inputs = findings.sources().stream()
                .filter(counts)
                .filter(source -> source.kind() != Kind.POWER)
                .filter(source -> source.kind() != Kind.IMPLICIT_DEFAULTS
                        || flow.heap()
                                .deepSources(List.of(flow.returned()))
                                .sources()
                                .contains(source))
                .map(LibraryCode::uses);
        Stream<String> changes = flow.fields().edits().entrySet().stream()
                .filter(edit -> !edit.getValue().equals(Set.of(Edit.FILL)))
                .map(edit -> "it changes " + FieldModel.name(edit.getKey()))
                .sorted();
        return Stream.concat(inputs, changes).findFirst();
    }

    private static String uses(Nondeterminism source) {
        return "it uses " + source.what().split(" \\(", 2)[0];
    }
}
