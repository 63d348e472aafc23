package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.Stream;

/**
 * The effect of calls whose code the data-flow analysis does not read. It knows which JDK methods change an object, and
 * which return a view, an element or a copy of a container. Any other JDK method returns a new object that depends on
 * all its arguments. A library method returns a new object that depends on its receiver and its arguments.
 */
public record JdkModel(DataFlow flow, Heap heap) {
    private static final List<Class<?>> CONTAINERS = List.of(
            Iterable.class,
            Map.class,
            Map.Entry.class,
            Iterator.class,
            Optional.class,
            BaseStream.class,
            AtomicReference.class);
    private static final ClassValue<Boolean> IS_CONTAINER = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return CONTAINERS.stream().anyMatch(container -> container.isAssignableFrom(type));
        }
    };
    static final Pattern STORES = Pattern.compile("(add|put|offer|push|set|compute|merge|replace).*");
    public static final Pattern REMOVES = Pattern.compile("(remove|poll).*|pop|take|retainAll|clear|sort|drainTo");
    /** The mutators of atomics, string builders, bit sets and dates. */
    private static final Pattern UPDATES = Pattern.compile(
            "(set|getAnd|compareAnd|append|delete).*|.*AndGet|lazySet|add|increment|decrement|reset|insert|replace"
                    + "|reverse|clear|flip|and|andNot|or|xor");

    static final Pattern STATIC_MUTATORS =
            Pattern.compile("java/util/Collections\\.(sort|shuffle|reverse|swap|fill|rotate|addAll|copy|replaceAll)"
                    + "|java/util/Arrays\\.(sort|parallelSort|fill|setAll|parallelSetAll)");
    private static final Pattern VIEWS =
            Pattern.compile("values|sequencedValues|iterator|listIterator|descending(Iterator|Map|Set)|reversed|subList"
                    + "|(sub|head|tail)(Map|Set)");
    private static final Pattern COPIES = Pattern.compile(
            "stream|parallelStream|parallel|sequential|sorted|distinct|limit|skip|peek|filter|takeWhile|dropWhile"
                    + "|findFirst|findAny|min|max|toList|toArray|clone");
    private static final Pattern STATIC_COPIES = Pattern.compile(
            "java/util/((List|Set|Map)\\.copyOf|Collections\\.unmodifiable\\w+|Arrays\\.(copyOf|copyOfRange|stream))");
    private static final Pattern WRAPPERS =
            Pattern.compile("java/util/Collections\\.((synchronized|checked)\\w+|new\\w*SetFromMap|asLifoQueue)");
    private static final Pattern FACTORIES =
            Pattern.compile("java/util/(List|Set|Map|Optional|stream/Stream)\\.of(Nullable)?");
    private static final Pattern ELEMENTS = Pattern.compile(
            "get(First|Last|Value|OrDefault)?|next|previous|first|last|peek(First|Last)?|element|floor|ceiling|higher"
                    + "|lower|orElse(Get|Throw)?");
    private static final Pattern ELEMENT_COLLECTORS =
            Pattern.compile("java/util/stream/Collectors\\.to(Unmodifiable)?(List|Set|Collection)");
    private static final Pattern BOXING = Pattern.compile("java/lang/(Long|Integer)\\.valueOf\\([JI]\\)");
    private static final Set<String> MAPPERS = Set.of("map", "mapToObj", "mapToInt", "mapToLong", "mapToDouble");
    /** The slot that marks a collector whose result holds the elements of the stream. */
    private static final String KEEPS_ELEMENTS = "[keeps elements]";

    /** The slot for the map that a key set or an entry set belongs to. */
    private static final String VIEWED = Heap.TRANSIENT + "[viewed]";

    /**
     * One call.
     *
     * @param receiver {@link Value#NONE} for a static method
     * @param arguments the arguments without the receiver
     * @param source the non-determinism that the method itself introduces
     */
    public record Call(
            Context context,
            Class<?> type,
            ClassFile.Use use,
            Descriptor descriptor,
            Value receiver,
            List<Value> arguments,
            Value source) {
        public String name() {
            return use.name();
        }

        public boolean is(Pattern method) {
            return method.matcher(use.name()).matches();
        }

        public boolean isStatic(Pattern ownerAndMethod) {
            return ownerAndMethod.matcher(use.owner() + "." + use.name()).matches();
        }

        public boolean on(Class<?> parent) {
            return use.opcode() != Opcode.INVOKESTATIC && parent.isAssignableFrom(type);
        }

        /** Returns whether this is a method of a container of the JDK. A library may give its name another meaning. */
        boolean onContainer() {
            return type.isArray()
                    || (use.opcode() != Opcode.INVOKESTATIC
                            && IS_CONTAINER.get(type)
                            && (isJdk(type) || name().equals("<init>") || isInheritedFromJdk(type)));
        }

        private boolean isInheritedFromJdk(Class<?> owner) {
            return isJdk(owner)
                    ? Stream.of(owner.getMethods())
                            .anyMatch(method ->
                                    method.getName().equals(name()) && method.getParameterCount() == arguments.size())
                    : Stream.concat(Stream.ofNullable(owner.getSuperclass()), Stream.of(owner.getInterfaces()))
                            .anyMatch(this::isInheritedFromJdk);
        }

        Call with(Value otherReceiver, List<Value> otherArguments) {
            return new Call(context, type, use, descriptor, otherReceiver, otherArguments, source);
        }

        public String parameter(int index) {
            return descriptor.parameters().get(index);
        }
    }

    public static boolean isJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /** Returns the result of a call. The receiver, if there is one, is the first of {@code all}. */
    Value call(Context context, Class<?> type, ClassFile.Use use, List<Value> all, Value source) throws IOException {
        boolean isStatic = use.opcode() == Opcode.INVOKESTATIC;
        Call call = new Call(
                context,
                type,
                use,
                Descriptor.of(use.descriptor()),
                isStatic ? Value.NONE : all.getFirst(),
                all.subList(isStatic ? 0 : 1, all.size()),
                source);
        if (!call.onContainer() && all.stream().anyMatch(JdkModel::mayReachState)) {
            flow.trace().handovers.add(call);
        }
        return flow.implicit().isTraced()
                ? flow.iteration()
                        .around(call, prepared -> model(prepared, all))
                        .dependingOn(flow.implicit().of(call))
                : model(call, all);
    }

    private Value model(Call call, List<Value> all) throws IOException {
        Context context = call.context();
        Class<?> type = call.type();
        ClassFile.Use use = call.use();
        if (CompletionStage.class.isAssignableFrom(type)) {
            Optional<Value> content = stage(call);
            if (content.isPresent()) {
                return content.get();
            }
        }
        if (BOXING.matcher(use.owner() + "." + use.method()).lookingAt()) {
            return all.getFirst().has(HeapObject.Given.class)
                    ? all.getFirst()
                    : context.allocate().dependingOn(heap.deepSources(all));
        }
        if (call.name().equals("drainTo")
                && call.arguments().stream().anyMatch(to -> to.has(HeapObject.Service.class))) {
            change(call, call.arguments().getFirst(), Value.NONE);
        }
        Value computed = callbacks(call);
        if (isPipeline(call)) {
            return pipeline(call, computed);
        }
        Value returned;
        if (use.name().equals("<init>")) {
            construct(call);
            returned = Value.NONE;
        } else if (mutates(call)) {
            returned = mutate(call, computed);
        } else if (call.onContainer()) {
            returned = query(call, computed);
        } else if (isJdk(type)) {
            returned = function(call, computed);
        } else {
            returned = context.allocate().dependingOn(call.receiver());
        }
        returned = new ForeignCalls(flow, heap, this).follow(call, returned, computed);
        returned = returned.dependingOn(call.source());
        return Descriptor.isReference(call.descriptor().result()) ? returned : returned.onlySources();
    }

    /** Returns the result of the common methods of a stage, which is modeled as a container of its value. */
    private Optional<Value> stage(Call call) {
        Value created = call.context().allocate();
        switch (call.name()) {
            case "toCompletableFuture" -> {
                return Optional.of(call.receiver());
            }
            case "join", "get" -> {
                return Optional.of(heap.load(call.receiver(), Heap.ELEMENTS));
            }
            case "completedFuture", "completedStage" ->
                heap.store(created, Heap.ELEMENTS, call.arguments().getFirst());
            default -> {
                return Optional.empty();
            }
        }
        return Optional.of(created);
    }

    /**
     * Returns whether a bean adds a step to a stage or a {@code Uni}. Its callbacks get the item, which may be state.
     */
    private boolean isPipeline(Call call) {
        return !flow.isCaller()
                && (call.on(CompletionStage.class)
                        ? call.name().matches("then(Apply|Accept|Compose)|whenComplete")
                        : call.use().owner().matches("io/smallrye/mutiny/(groups/)?Uni\\w*"));
    }

    private Value pipeline(Call call, Value computed) {
        Value item = call.name().matches("chain|flatMap|deferred|switchTo|\\w+Uni|thenCompose")
                ? heap.load(computed, Heap.ELEMENTS)
                : computed;
        if (call.descriptor().parameters().equals(List.of(Descriptor.OBJECT))) {
            item = call.arguments().getFirst();
        }
        if (!call.name().matches("map|chain|flatMap|(transform|replace|then)\\w*")
                || call.use().owner().endsWith("Failure")) {
            Value earlier = heap.load(call.receiver(), Heap.ELEMENTS);
            item = call.name().matches("invoke|call|whenComplete") ? earlier : item.or(earlier);
        }
        Value created = call.context().allocate();
        heap.store(created, Heap.ELEMENTS, item);
        return created.dependingOn(call.receiver()).dependingOn(inputs(call, computed));
    }

    /** Calls an object of the application that is passed in place of a lambda. */
    private Value callObject(Call call, String parameter, HeapObject.Local object) throws IOException {
        Class<?> type = call.context().typeOf(Value.NONE.as(parameter));
        Value results = Value.NONE;
        if (type == null
                || !type.isAnnotationPresent(FunctionalInterface.class)
                || object.type() == null
                || !flow.application().contains(object.type())) {
            return results;
        }
        for (Method method : type.getMethods()) {
            if (Modifier.isAbstract(method.getModifiers()) && !method.getName().equals("equals")) {

                List<Value> arguments = new ArrayList<>(callbackArguments(call));
                arguments.addFirst(Value.of(object));
                results = flow.calls().apply(call.context(), object.site(), type, method, arguments);
            }
        }
        return results;
    }

    /** Records that a new object may contain others, so that a caller which returns it also returns them. */
    private void mayContain(Call call, Value created, Value parts) {
        if (flow.isCaller() && !call.descriptor().result().equals(String.class.descriptorString())) {
            // A lambda contributes its result, and not what it has captured.
            heap.store(created, Heap.PARTS, parts.without(HeapObject.Lambda.class));
        }
    }

    /** Calls the lambdas among the arguments and returns their results. A lambda passed as Object is only stored. */
    private Value callbacks(Call call) throws IOException {
        Value results = Value.NONE;
        for (int i = 0; i < call.arguments().size(); i++) {
            for (HeapObject object : call.arguments().get(i).objects()) {
                if (object instanceof HeapObject.Lambda lambda
                        && !call.parameter(i).equals(Descriptor.OBJECT)) {
                    Context outer = call.context();
                    Context inner = new Context(
                            outer.site(),
                            outer.condition().dependingOn(call.receiver().without(Kind.PERMUTED)),
                            outer.mayCatch());
                    results = results.or(flow.calls().apply(inner, lambda, callbackArguments(call)));
                } else if (object instanceof HeapObject.Local created) {
                    results = results.or(callObject(call, call.parameter(i), created));
                }
            }
        }
        for (HeapObject object : call.receiver().objects()) {
            // The result of a method such as andThen calls its receiver.
            if (object instanceof HeapObject.Lambda lambda
                    && call.type().isAnnotationPresent(FunctionalInterface.class)) {
                results = results.or(flow.calls().apply(call.context(), lambda, List.of()));
            }
        }
        return results;
    }

    private List<Value> callbackArguments(Call call) {
        Value elements = heap.load(call.receiver(), Heap.ELEMENTS);
        if (!(call.onContainer() || isPipeline(call))
                || Set.of("collect", "reduce", "mapMulti").contains(call.name())) {
            // Pass no element objects, because one parameter of the lambda may be an accumulator.
            return List.of(elements.onlySources());
        }
        if (!call.on(Map.class) || call.name().equals("merge")) {
            return List.of(elements);
        }
        Value keys =
                call.name().startsWith("compute") ? call.arguments().getFirst() : heap.load(call.receiver(), Heap.KEYS);
        return List.of(keys, elements);
    }

    private void construct(Call call) {
        heap.store(call.receiver(), Heap.ELEMENTS, call.source());
        if (call.onContainer()) {
            fill(call, call.receiver());
        } else if (isJdk(call.type())) {
            heap.store(call.receiver(), Heap.ELEMENTS, heap.deepSources(call.arguments()));
        }
    }

    /** Stores the arguments of a call in a container: single elements, or the contents of other containers. */
    private void fill(Call call, Value container) {
        for (int i = 0; i < call.arguments().size(); i++) {
            Value argument = call.arguments().get(i);
            if (call.parameter(i).equals(Descriptor.OBJECT)) {
                store(
                        call,
                        container,
                        (call.on(Map.class) ? i == 0 : call.type() == Map.class && i % 2 == 0)
                                ? Heap.KEYS
                                : Heap.ELEMENTS,
                        argument);
            } else if (Descriptor.isReference(call.parameter(i))) {
                copyContents(argument, container);
                if (call.parameter(i).matches("\\[.*|Ljava/util/\\w*(Collection|Set|Map|Queue);")) {
                    traceContents(call, argument, container);
                }
            }
        }
    }

    private void store(Call call, Value container, String slot, Value value) {
        heap.store(container, slot, value);
        flow.trace().keep(new Trace.Store(call.context().site(), container, slot, value, null));
        trace(call, container, slot, value);
    }

    private void trace(Call call, Value container, String slot, Value value) {
        flow.trace().stores.add(new Trace.Store(call.context().site(), container, slot, value, null));
    }

    private void traceContents(Call call, Value from, Value to) {
        trace(call, to, Heap.ELEMENTS, heap.load(from, Heap.ELEMENTS));
        if (call.use().descriptor().contains("Map;")) {
            trace(call, to, Heap.KEYS, heap.load(from, Heap.KEYS));
        }
    }

    private void copyContents(Value from, Value to) {
        heap.store(to, Heap.KEYS, heap.load(from, Heap.KEYS));
        heap.store(to, Heap.ELEMENTS, heap.load(from, Heap.ELEMENTS));
    }

    static boolean mutates(Call call) {
        boolean updatable = call.on(StringBuilder.class)
                || call.on(BitSet.class)
                || call.on(Date.class)
                || (call.on(Object.class) && call.type().getPackageName().equals("java.util.concurrent.atomic"));
        return updatable ? call.is(UPDATES) : call.onContainer() && (call.is(STORES) || call.is(REMOVES));
    }

    private Value mutate(Call call, Value computed) {
        Value receiver = call.receiver();
        Value inputs = inputs(call, computed);
        if (!inputs.only(Kind.PERMUTED).sources().isEmpty() && flow.iteration().commutes(call)) {
            inputs = inputs.without(Kind.PERMUTED);
        }
        boolean stores = call.onContainer() && call.is(STORES);
        if (stores) {
            fill(call, receiver);
            heap.store(receiver, Heap.ELEMENTS, computed);
            if (call.use().descriptor().contains("Ljava/util/function/")) {
                trace(call, receiver, Heap.ELEMENTS, computed);
            }
        }
        // Do not make a local container depend on a stored element, or one non-deterministic field would spread to the
        // others.
        boolean state = receiver.objects().stream().anyMatch(HeapObject.State.class::isInstance);
        change(call, receiver, stores && !state ? Value.NONE : inputs);
        if (call.on(StringBuilder.class) || call.name().endsWith("Entry")) {
            return receiver;
        }
        Value returned = heap.load(receiver, Heap.ELEMENTS);
        if (call.name().startsWith("compute")) {
            returned = returned.dependingOn(computed);
        }
        return stores && !state ? returned : returned.dependingOn(inputs);
    }

    private void change(Call call, Value target, Value value) {
        Value changed = target;
        for (HeapObject object : target.objects()) {
            changed = changed.or(heap.stored(object, VIEWED));
        }
        flow.trace().growsState |= changed.has(HeapObject.State.class) && !call.is(REMOVES) && !call.on(Number.class);
        flow.change(call.context(), changed, Heap.ELEMENTS, value, call.type().getSimpleName() + "." + call.name());
    }

    /** Returns the sources of the arguments and of the results of their lambdas. */
    Value inputs(Call call, Value computed) {
        List<Value> all = new ArrayList<>(call.arguments());
        all.add(computed);
        all.add(call.source());
        return heap.deepSources(all);
    }

    private Value query(Call call, Value computed) {
        String name = call.name();
        Value receiver = call.receiver();
        Value inputs = inputs(call, computed);
        Value created = call.context().allocate().dependingOn(receiver);
        if (name.equals("size") || name.equals("isEmpty") || name.equals("hasNext")) {
            return receiver.onlySources();
        }
        if (call.is(VIEWS) || (call.on(Map.class) && name.endsWith("Entry"))) {
            // A map and its entries are modeled as the same object.
            return receiver.dependingOn(inputs);
        }
        if (call.on(Map.class) && name.endsWith("Set")) {
            boolean keys = name.endsWith("eySet");
            return markedLike(receiver, view(call, keys ? heap.load(receiver, Heap.KEYS) : receiver));
        }
        if (name.endsWith("Key") && call.descriptor().result().equals(Descriptor.OBJECT)) {
            return heap.load(receiver, Heap.KEYS).dependingOn(inputs);
        }
        if (call.is(ELEMENTS) && call.descriptor().result().equals(Descriptor.OBJECT)) {
            Value element = heap.load(receiver, Heap.ELEMENTS);
            if (name.equals("orElseThrow")) {
                flow.thrown(call.context(), computed);
                return element;
            }
            boolean fallback = name.equals("orElse") || name.equals("getOrDefault");
            return element.or(fallback ? call.arguments().getLast() : computed).dependingOn(inputs);
        }
        if (call.is(COPIES) || (name.equals("collect") && keepsElements(call))) {
            copyContents(receiver, created);
            return created.dependingOn(inputs);
        }
        if (MAPPERS.contains(name) || name.equals("flatMap")) {
            heap.store(created, Heap.ELEMENTS, name.equals("flatMap") ? heap.load(computed, Heap.ELEMENTS) : computed);
            return created;
        }
        mayContain(call, created, receiver);
        return created.dependingOn(inputs).dependingOn(heap.deepSources(List.of(receiver)));
    }

    /** Returns the key set or entry set of a map. A view of state is state itself. */
    private Value view(Call call, Value elements) {
        Value view = call.receiver().onlySources();
        for (HeapObject object : call.receiver().objects()) {
            view = view.or(
                    object instanceof HeapObject.State
                            ? Value.of(object)
                            : call.context().allocate());
        }
        heap.store(view, Heap.ELEMENTS, elements);
        heap.store(view, VIEWED, call.receiver());
        return view;
    }

    boolean keepsElements(Call call) {
        return heap.load(call.arguments().getFirst(), KEEPS_ELEMENTS).objects().stream()
                .anyMatch(HeapObject.Local.class::isInstance);
    }

    private Value function(Call call, Value computed) {
        String method = call.use().owner() + "." + call.name();
        List<Value> arguments = call.arguments();
        Value created = call.context().allocate();
        Value inputs = inputs(call, computed).dependingOn(heap.deepSources(List.of(call.receiver())));
        if (call.isStatic(STATIC_MUTATORS) || call.name().equals("nextBytes")) {
            change(call, arguments.getFirst(), inputs);
        } else if (method.equals("java/lang/System.arraycopy")) {
            change(call, arguments.get(2), heap.load(arguments.getFirst(), Heap.ELEMENTS));
        } else if (method.equals("java/util/Objects.requireNonNull") || method.equals("java/util/Arrays.asList")) {
            return arguments.getFirst();
        } else if (call.isStatic(STATIC_COPIES)) {
            copyContents(arguments.getFirst(), created);
            traceContents(call, arguments.getFirst(), created);
            return created.dependingOn(arguments.getFirst());
        } else if (call.isStatic(FACTORIES)) {
            fill(call, created);
            return created;
        } else if (call.isStatic(ELEMENT_COLLECTORS)) {
            heap.store(created, KEEPS_ELEMENTS, created);
        } else if (method.startsWith("java/util/Objects.requireNonNullElse")) {
            return arguments.getFirst().or(method.endsWith("Get") ? computed : arguments.getLast());
        }
        mayContain(call, created, arguments.stream().reduce(computed.or(call.receiver()), Value::or));
        return (call.isStatic(WRAPPERS) ? markedLike(arguments.getFirst(), created) : created).dependingOn(inputs);
    }

    /** Marks a wrapper or a view of a replicated collection, because a change of it is a change of that collection. */
    private static Value markedLike(Value collection, Value view) {
        return collection.has(HeapObject.Service.class) ? view.or(Value.of(new HeapObject.Service())) : view;
    }

    /** Returns whether the receiver of a value might reach the state through it. */
    public static boolean mayReachState(Value value) {
        return value.objects().stream()
                .anyMatch(object -> object instanceof HeapObject.Local created
                        ? created.type() != null && !JdkModel.isJdk(created.type())
                        : object instanceof HeapObject.Lambda
                                || object instanceof HeapObject.Bean
                                || object instanceof HeapObject.State);
    }
}
