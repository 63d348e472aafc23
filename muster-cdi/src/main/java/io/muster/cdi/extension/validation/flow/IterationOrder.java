package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel.Call;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.Collector;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Treats an unspecified order as an input. {@code Set.of} and its relatives have one, and so has a hash table whose
 * keys have identity hash codes. Snapshots keep the order of all other collections.
 *
 * <p>Such a collection is {@link Kind#UNORDERED}. A traversal makes it {@link Kind#PERMUTED}, which a sum, a sort or a
 * set removes again. What picks or numbers the elements is {@link Kind#IMPLICIT}, like any other input.
 */
record IterationOrder(DataFlow flow, ImplicitInputs implicit) {
    private static final Pattern SALTED =
            Pattern.compile("java/util/(Set\\.of\\((\\[|[^;]+;[^)])|Map\\.of\\(([^;]+;){2}[^)]"
                    + "|(Set|Map)\\.(copyOf|ofEntries)|stream/Collectors\\.toUnmodifiable(Set|Map)"
                    + "|IdentityHashMap\\.<init>).*");
    private static final Pattern TABLES = Pattern.compile("java/util/((concurrent/Concurrent)?Hash(Map|Set|table)\\."
            + "(<init>|new\\w+)|stream/Collectors\\.(toSet|to(Concurrent)?Map|groupingBy\\w*))\\((?!.*Supplier).*");

    /** The containers, and the collectors, that keep the order in which they are filled. */
    private static final Pattern SEQUENCES =
            Pattern.compile(".*(Linked|Sequenced|CopyOnWrite|List|Deque|Queue|Stack|Vector"
                    + "|Collectors\\.(joining|reducing|m..By|\\w+ingDouble|(grouping|partitioning)By\\([^;]+;\\))).*");

    /** The methods of containers whose results are the same in every order. */
    private static final Pattern SUMMARIES = Pattern.compile(
            "size|isEmpty|contains\\w*|equals|hashCode|hasNext|count|\\w+Match|sum|average|summaryStatistics");

    private static final Pattern KEYED =
            Pattern.compile("(get|put|add|compute|merge|replace|remove|retain|clear|<init>).*");
    private static final Pattern VIEWS =
            Pattern.compile("keySet|values|entrySet|clone|(unmodifiable|synchronized)(Set|Map|Collection)");
    private static final Pattern PICKS =
            Pattern.compile("find\\w+|limit|skip|\\w+While|min|max|reduce|toString|indexOf|subList"
                    + "|(get|remove)(First|Last)|peek\\w+|poll\\w*");

    /** The effect of a call without regard to order. */
    interface Model {
        Value apply(Call call) throws IOException;
    }

    /** Returns the marks that the declaration of a field or a parameter gives to its value. */
    Value ofDeclared(Context context, Type type, String name, @Nullable Field field) {
        Class<?> raw = TypeVariables.erasure(type);
        if (!implicit.isTraced() || !(Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw))) {
            return Value.NONE;
        }
        Type key = type instanceof ParameterizedType generic
                ? new TypeVariables(flow.application().bean()).resolve(generic.getActualTypeArguments()[0])
                : Object.class;
        boolean hashed = TypeVariables.erasure(key) != Object.class && ImplicitInputs.hasIdentityHash(key);
        List<String> made = creations(raw, field);
        boolean salted = made.stream().anyMatch(SALTED.asMatchPredicate());
        Value marks = hashed ? implicit.hashed(context) : Value.NONE;
        return salted || (hashed && made.stream().anyMatch(TABLES.asMatchPredicate()))
                ? marks.dependingOn(unordered(context, name, salted, field))
                : marks;
    }

    private List<String> creations(Class<?> declared, @Nullable Field field) {
        List<ClassFile.Use> known = field == null ? List.of() : flow.local().creations(field);
        return known.isEmpty()
                ? List.of(declared.getName().replace('.', '/') + ".<init>()V")
                : known.stream().map(IterationOrder::text).toList();
    }

    private Value unordered(Context context, String what, boolean salted, @Nullable Field field) {
        String remedy = salted
                ? "Use List.of, a TreeSet or a TreeMap, or fill a LinkedHashSet or a LinkedHashMap from a list"
                : "Its keys have identity hash codes. Create it as a LinkedHashMap or a LinkedHashSet";
        String cause = "order of " + (field == null ? Sites.id(context.site()) : field);
        return flow.source(context, Kind.UNORDERED, what, new Nondeterminism.Fix(remedy, "", cause), field);
    }

    /** Returns the order of a container as an input of a kind, or nothing if it has a specified order. */
    private Value order(Context context, Value container, Kind kind) {
        Value marks = implicit.marks(container);
        Value sequence = flow.heap().load(container, Heap.ELEMENTS).only(Kind.PERMUTED);
        return Stream.concat(marks.only(Kind.UNORDERED).sources().stream(), sequence.sources().stream())
                .findFirst()
                .map(source -> source.kind() == kind
                        ? sequence
                        : flow.source(
                                context,
                                kind,
                                (source.kind() == Kind.UNORDERED ? "the order of " : "") + source.what(),
                                new Nondeterminism.Fix(
                                        source.fix().remedy(),
                                        flow.sites().place(context.site()),
                                        source.fix().cause()),
                                null))
                .orElse(Value.NONE);
    }

    /** Returns the input of the text of a value. */
    Value ofText(Context context, Value value) {
        Class<?> type = context.typeOf(value);
        boolean container = type != null
                && (Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type) || type.isArray());
        Value parts = flow.heap().deepSources(List.of(value)).only(Kind.UNORDERED);
        return order(context, container && type != Object[].class ? value.dependingOn(parts) : parts, Kind.IMPLICIT);
    }

    /** Models a call, and adds what becomes of the order of its receiver and its arguments. */
    Value around(Call call, Model model) throws IOException {
        Context context = call.context();
        boolean traverses = call.on(Iterable.class) || call.on(Map.class) || call.on(BaseStream.class);
        boolean forgets = forgets(call);
        Value order = traverses && !forgets ? ofReceiver(call) : Value.NONE;
        List<Value> arguments = new ArrayList<>();
        for (int i = 0; i < call.arguments().size(); i++) {
            Value argument = call.arguments().get(i);
            if (ImplicitInputs.prints(call)) {
                argument = argument.dependingOn(ofText(context, argument));
            } else if (call.parameter(i).matches("Ljava/(util/\\w*(Collection|Set|Map|List)|lang/Iterable);")
                    && !call.is(VIEWS)) {
                Value given = forgets ? Value.NONE : order(context, argument, Kind.PERMUTED);
                argument = argument.without(Kind.UNORDERED, Kind.HASHED).dependingOn(given);
                order = order.dependingOn(call.onContainer() ? Value.NONE : given);
            }
            arguments.add(argument);
        }
        Value receiver = call.receiver().without(Kind.UNORDERED, Kind.HASHED);
        // The other callbacks of a stream compute a value from each element, and do not see the order.
        Value seen = call.name().matches("forEach\\w*|peek")
                ? receiver.dependingOn(order)
                : traverses ? receiver.without(Kind.PERMUTED) : receiver;

        Value result = model.apply(call.with(seen, arguments));
        if (forgets) {
            flow.heap()
                    .reorder(
                            call.isStatic(JdkModel.STATIC_MUTATORS)
                                    ? arguments.getFirst()
                                    : call.name().matches("sort|<init>|\\w+All") ? receiver : result);
            result = result.without(Kind.PERMUTED);
        }
        boolean element = call.descriptor().result().equals(Descriptor.OBJECT)
                && !call.name().equals("collect");
        result = element ? result : result.without(Kind.UNORDERED, Kind.HASHED);
        return result.dependingOn(order).dependingOn(marks(call));
    }

    /** Returns whether the result of a call, or the container that it fills, is the same in every order. */
    private boolean forgets(Call call) {
        List<Instruction> code = flow.sites().around(call.context().site());
        int index = call.context().site().index();
        ClassFile.Use last =
                index > 0 && index < code.size() ? code.get(index - 1).use() : null;
        if (call.name().matches("sort|sorted|min|max") && !call.type().getName().startsWith("java.lang.")) {
            // A comparator of the application may find two elements equal.
            return !call.use().descriptor().contains("Comparator")
                    || (last == null
                            ? code.get(index - 1).opcode() == Opcode.ACONST_NULL
                            : last.name().matches("\\w+Order|comparingByKey"));
        }
        if (call.on(BaseStream.class) && call.name().matches("collect|reduce")) {
            List<String> parts = code.subList(0, index).reversed().stream()
                    .flatMap(each -> Stream.ofNullable(Sites.target(each)))
                    .takeWhile(use -> !use.descriptor().endsWith("Stream;"))
                    .map(use -> text(use).replaceAll("\\(.*(Supplier|Collector;\\)).*|(?<=<init>).*|(?<=lambda).*", ""))
                    .toList();
            return call.name().equals("reduce")
                    ? parts.stream()
                            .anyMatch(each ->
                                    each.matches("java/(math/\\w+|lang/(Integer|Long))\\.(add|sum|max|min)\\(.*"))
                    : parts.stream()
                            .filter(each -> each.startsWith("java/util/"))
                            .noneMatch(SEQUENCES.asMatchPredicate());
        }
        if (call.name().matches("<init>|(add|put)All")) {
            return isKeyed(call);
        }
        return (call.onContainer()
                        && call.is(SUMMARIES)
                        && !(call.type() == DoubleStream.class && call.name().matches("sum.*|average")))
                || (call.onContainer() && call.name().matches("(remove|retain)All"))
                || text(call.use())
                        .matches(
                                "java/util/((Enum)?Set|Map)\\.copyOf.*|java/util/Collections\\.(disjoint|frequency).*");
    }

    /** Returns whether the receiver of a call is a set or a map that does not keep the order of insertion. */
    private boolean isKeyed(Call call) {
        List<String> made = new ArrayList<>(List.of(call.type().getName()));
        for (HeapObject object : call.receiver().objects()) {
            Field field = object instanceof HeapObject.State(String id)
                    ? flow.local().stateField(id).orElse(null)
                    : null;

            if (field != null) {
                creations(field.getType(), field).forEach(each -> made.add(each.substring(0, each.indexOf('('))));
            } else if (object instanceof HeapObject.Local created && created.type() != null) {
                made.add(created.type().getName());
            }
        }
        return (call.on(Set.class) || call.on(Map.class)) && made.stream().noneMatch(SEQUENCES.asMatchPredicate());
    }

    /** Returns whether a change by the current element of a traversal has the same effect in every order. */
    boolean commutes(Call call) {
        if (call.is(JdkModel.REMOVES)
                || call.name().matches("replaceAll|addAndGet|getAndAdd")
                || call.on(LongAdder.class)) {
            return true;
        }
        boolean byElement = !call.arguments().isEmpty()
                && !flow.heap()
                        .deepSources(call.arguments().subList(0, 1))
                        .only(Kind.PERMUTED)
                        .sources()
                        .isEmpty();
        boolean sums = call.name().equals("merge")
                && call.arguments().getLast().objects().stream()
                        .anyMatch(each -> each instanceof HeapObject.Lambda lambda
                                && lambda.target().name().matches("sum|add|max|min"));
        boolean commutes = isKeyed(call) && (byElement || sums);
        if (commutes && !call.name().equals("computeIfAbsent")) {
            flow.heap().reorder(call.receiver());
        }
        return commutes;
    }

    /** Returns the input that a call takes from the order of its receiver. */
    private Value ofReceiver(Call call) throws IOException {
        Context context = call.context();
        List<Instruction> code = flow.sites().around(context.site());
        int index = context.site().index();
        boolean indexed = call.use().method().matches("(get|remove)\\(I\\).*");
        if (call.is(VIEWS) || (call.is(KEYED) && !call.is(PICKS) && !indexed)) {
            return call.receiver().only(Kind.PERMUTED);
        }
        Value order = order(context, call.receiver(), Kind.PERMUTED);
        if (order.sources().isEmpty()) {
            return order;
        }
        ClassFile.Use next = code.get(index + 1).use();
        if (call.name().startsWith("find") && next != null && next.name().matches("isPresent|isEmpty")) {
            return Value.NONE;
        }
        boolean matters = call.is(PICKS)
                || (indexed && !Loops.repeats(code, index))
                || (call.name().equals("iterator") && !Loops.isIndependent(code, index))
                || (call.name().equals("collect") && code.get(index + 1).cast().equals("java/lang/String"));
        for (Value argument : call.arguments()) {
            for (HeapObject object : argument.objects()) {
                Class<?> owner = object instanceof HeapObject.Lambda lambda
                        ? context.load(lambda.target().owner())
                        : null;
                if (object instanceof HeapObject.Lambda lambda
                        && owner != null
                        && flow.application().contains(owner)
                        && lambda.target().name().startsWith("lambda$")) {
                    matters |= Loops.counts(flow.application()
                            .files()
                            .file(owner)
                            .body(lambda.target().method())
                            .instructions());
                }
            }
        }
        return matters ? order(context, call.receiver(), Kind.IMPLICIT) : order;
    }

    /** Returns the marks of the container that a call returns, and marks the one that it fills. */
    private Value marks(Call call) {
        Context context = call.context();

        boolean fills = call.name().matches("<init>|add\\w*|put\\w*|merge|compute\\w*");
        Class<?> result = call.name().equals("collect")
                ? Collection.class
                : context.typeOf(Value.NONE.as(call.descriptor().result()));
        boolean container = result != null
                && Stream.of(Iterable.class, Map.class, BaseStream.class, Collector.class)
                        .anyMatch(each -> each.isAssignableFrom(result));
        if (!(fills ? call.on(Collection.class) || call.on(Map.class) : container)) {
            return Value.NONE;
        }
        Value first = call.arguments().isEmpty() ? Value.NONE : call.arguments().getFirst();
        boolean hashed = getsHashed(call, first, fills);
        Value marks = hashed ? implicit.hashed(context) : Value.NONE;
        ClassFile.Use maker = call.name().equals("collect")
                ? flow.sites()
                        .use(new CallChain.Site(
                                context.site().chain(), context.site().index() - 1))
                : call.use();
        boolean table = (maker != null && TABLES.matcher(text(maker)).matches())
                || (fills
                        && call.receiver().objects().stream()
                                .anyMatch(each -> each instanceof HeapObject.Local created
                                        && created.type() != null
                                        && TABLES.matcher(
                                                        created.type().getName().replace('.', '/') + ".<init>()V")
                                                .matches()));
        boolean salted = isSalted(call.use());
        if (salted || (hashed && table)) {
            marks = marks.dependingOn(unordered(
                    context,
                    salted ? CallVerdicts.name(call.type(), call.use()) : "a hash table",
                    salted && !fills,
                    null));
        } else if (call.is(VIEWS) || call.name().equals("collect")) {
            marks = marks.dependingOn(
                    implicit.marks(call.is(VIEWS) ? call.receiver().or(first) : first)
                            .only(Kind.UNORDERED));
        }
        if (fills) {
            flow.heap().store(call.receiver().without(HeapObject.State.class), ImplicitInputs.MARKS, marks);
        }
        return fills ? Value.NONE : marks;
    }

    /** Returns whether the elements or keys that a call puts into a container have identity hash codes. */
    private boolean getsHashed(Call call, Value first, boolean fills) {
        Context context = call.context();
        for (HeapObject object : first.objects()) {
            if (object instanceof HeapObject.Lambda lambda && call.name().matches("map|\\w+Map|groupingBy\\w*")) {
                ClassFile.Use target = lambda.target();
                String result = target.name().equals("<init>")
                        ? Descriptor.ofClass(target.owner())
                        : Descriptor.of(target.descriptor()).result();
                return implicit.isHashed(context, Value.NONE.as(result));
            }
        }
        if (!fills && first.type().startsWith("[")) {
            return implicit.isHashed(context, first.as(first.type().substring(1)));
        }
        return implicit.isHashed(context, first)
                || (!fills && !call.name().equals("values") && implicit.hasMark(call.receiver()));
    }

    /** Returns whether a call creates a collection whose order changes with each JVM. */
    static boolean isSalted(ClassFile.Use call) {
        return SALTED.matcher(text(call)).matches();
    }

    private static String text(ClassFile.Use use) {
        return use.owner() + "." + use.method();
    }
}
