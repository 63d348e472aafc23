package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.DataFlow.Entry;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import io.muster.release.ContextUse;
import jakarta.annotation.PostConstruct;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the data-flow analysis knows about unreplicated fields: static fields, the fields of injected beans, and those
 * fields of a replicated bean that are not state.
 *
 * <p>The initial value of a field comes from an analysis of the code that initializes its class or bean.
 */
public final class LocalFields {
    private static final String STATIC_INITIALIZER = "<clinit>()V";

    private final ApplicationClasses application;
    private final CodeWalk code;
    private final InjectedValues injected;
    private final BiPredicate<Class<?>, Field> state;
    private @Nullable LibraryCode libraries;

    private final Map<Class<?>, Map<Field, Value>> instances = new HashMap<>();
    private final Map<Class<?>, Map<Field, Value>> statics = new HashMap<>();
    private final Map<Member, Value> products = new HashMap<>();
    private final Map<Field, Value> plain = new HashMap<>();
    private final Map<Class<?>, List<Class<?>>> subclasses = new HashMap<>();
    private final Map<Class<?>, Set<Class<?>>> named = new HashMap<>();
    private final Map<Class<?>, Map<String, List<ClassFile.Use>>> creations = new HashMap<>();
    private final Set<Field> changed = new HashSet<>();
    private final Set<Class<?>> used = new LinkedHashSet<>();
    private final Set<Class<?>> unread = new LinkedHashSet<>();

    /**
     * Prepares the analyses of one bean.
     *
     * @param state tells whether a field of a replicated class is state
     */
    public LocalFields(Class<?> bean, CodeWalk code, InjectedValues injected, BiPredicate<Class<?>, Field> state) {
        this(new ApplicationClasses(bean, code, false), injected, state);
    }

    private LocalFields(ApplicationClasses application, InjectedValues injected, BiPredicate<Class<?>, Field> state) {
        this.application = application;
        this.code = application.files();
        this.injected = injected;
        this.state = state;
    }

    public ApplicationClasses application() {
        return application;
    }

    public LibraryCode libraries() {
        if (libraries == null) {
            libraries = new LibraryCode(
                    application.libraries()
                            ? this
                            : new LocalFields(new ApplicationClasses(application.bean(), code, true), injected, state));
        }
        return libraries;
    }

    /** Returns the lambdas and other objects that initializers store in a field of an object that is no bean. */
    Value ofPlainObject(Field field) {
        return plain.getOrDefault(field, Value.NONE);
    }

    /** Returns the result of {@link ApplicationClasses#subclasses}, which is costly. */
    List<Class<?>> subclasses(Class<?> type) throws IOException {
        List<Class<?>> known = subclasses.get(type);
        if (known == null) {
            known = application.subclasses(type, named.getOrDefault(type, Set.of()));
            subclasses.put(type, known);
        }
        return known;
    }

    /** Makes the subclasses that another class names known. Call it before the first analysis. */
    public void addSubclassesNamedBy(Class<?> user) {
        ClassFile.find(user).stream()
                .flatMap(file -> file.references().stream())
                .filter(name -> !CodeWalk.isForeign(name))
                .flatMap(name -> Classes.load(name, user).stream())
                .forEach(type -> CopyObjects.supertypes(type)
                        .forEach(parent -> named.computeIfAbsent(parent, _ -> new HashSet<>())
                                .add(type)));
    }

    boolean isState(Class<?> replicated, Field field) {
        return state.test(replicated, field);
    }

    /** Returns the field of the analyzed bean that has an id. */
    public Optional<Field> stateField(String id) {
        return fields(application.bean()).stream()
                .filter(field -> FieldModel.name(field).equals(id))
                .findFirst();
    }

    /** Returns the calls whose results the class of a field assigns to it, without the wrappers of collections. */
    List<ClassFile.Use> creations(Field field) {
        return creations
                .computeIfAbsent(field.getDeclaringClass(), this::findCreations)
                .getOrDefault(field.getName(), List.of());
    }

    private Map<String, List<ClassFile.Use>> findCreations(Class<?> type) {
        Map<String, List<ClassFile.Use>> found = new HashMap<>();
        try {
            for (String method : code.file(type).methods()) {
                ClassFile.Use last = null;
                for (Instruction instruction : code.file(type).body(method).instructions()) {
                    ClassFile.Use use = instruction.use();
                    if (use != null
                            && last != null
                            && (use.opcode() == Opcode.PUTFIELD || use.opcode() == Opcode.PUTSTATIC)) {
                        found.computeIfAbsent(use.name(), _ -> new ArrayList<>())
                                .add(last);
                    }
                    if (instruction.cast().isEmpty()
                            && (use == null || !use.owner().equals("java/util/Collections"))) {
                        last = use;
                    }
                }
            }
        } catch (IOException unreadable) {
            // The declared type decides.
        }
        return found;
    }

    boolean isInjectionPoint(Field field) {
        return injected.isInjectionPoint(field);
    }

    /** Returns the fields that are known to change after their initialization. Callers add to the set. */
    public Set<Field> changed() {
        return changed;
    }

    /** Returns the classes whose fields were loaded, and whose methods any other code may call. */
    public Set<Class<?>> used() {
        return used;
    }

    /** Returns the classes whose initialization could not be analyzed. */
    public Set<Class<?>> unread() {
        return unread;
    }

    /** Returns the value of a field when the container has initialized a bean of a class. */
    public Value initial(Class<?> type, Field field) {
        return initialValues(type).getOrDefault(field, Value.NONE);
    }

    private Map<Field, Value> initialValues(Class<?> type) {
        if (!instances.containsKey(type)) {
            // Add a placeholder first, to end the recursion if beans refer to each other.
            instances.put(type, Map.of());
            instances.put(type, construct(type));
        }
        return instances.getOrDefault(type, Map.of());
    }

    /** Returns the value of a static field when its class is initialized. */
    Value initial(Field field) {
        Class<?> type = field.getDeclaringClass();
        if (!statics.containsKey(type)) {
            statics.put(type, Map.of());
            statics.put(type, initialize(type));
        }
        return statics.getOrDefault(type, Map.of()).getOrDefault(field, Value.NONE);
    }

    public DataFlow flow(DataFlow.Role role) {
        return new DataFlow(application, this, role, new Heap());
    }

    /**
     * Returns an analysis for a method that may run at any time. Its heap holds what other methods store in the fields
     * of the beans that the method uses, so that it finds a replicated collection in a container or a lambda.
     */
    public DataFlow flowAtAnyTime(Class<?> bean, Method method) {
        collect(new Heap(), bean, method);
        Heap heap = new Heap();
        for (Class<?> type : List.copyOf(used)) {
            initializers(type).forEach(each -> collect(heap, type, each));
            if (hierarchy(type)
                    .flatMap(each -> ClassFile.find(each).stream())
                    .flatMap(file -> file.references().stream())
                    .anyMatch(name -> name.startsWith("io.muster.service.collection."))) {
                methods(type).forEach(each -> collect(heap, type, each));
            }
        }
        return new DataFlow(application, this, DataFlow.Role.OUTSIDE, heap);
    }

    private void collect(Heap heap, Class<?> type, Executable method) {
        try {
            new DataFlow(application, this, DataFlow.Role.OUTSIDE, heap)
                    .analyze(method, type, new HeapObject.Shared(type, true));
        } catch (IOException | RuntimeException | LinkageError e) {
            // The stores that were found so far count.
        }
    }

    /** Returns the analysis of the constructor and the initializers of the replicated bean, with its state. */
    public DataFlow construction() throws IOException {
        DataFlow flow = flow(DataFlow.Role.OUTSIDE);
        Class<?> bean = application.bean();
        flow.analyze(entries(bean, Value.of(new HeapObject.Bean(bean))));
        return flow;
    }

    private List<Entry> entries(Class<?> type, Value instance) {
        TypeVariables variables = new TypeVariables(type);
        return initializers(type).stream()
                .filter(initializer -> application.contains(initializer.getDeclaringClass()))
                .map(initializer -> entry(initializer, instance, variables))
                .toList();
    }

    private Map<Field, Value> initialize(Class<?> type) {
        Map<Field, Value> values = new HashMap<>();
        DataFlow flow = flow(DataFlow.Role.INITIALIZER);
        try {
            if (code.file(type).methods().contains(STATIC_INITIALIZER)) {
                flow.analyze(List.of(new Entry(type, STATIC_INITIALIZER, List.of())));
                flow.fields().staticValues().forEach((field, value) -> values.put(field, export(flow, value, field)));
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            unread.add(type);
        }
        return values;
    }

    private Map<Field, Value> construct(Class<?> type) {
        Map<Field, Value> values = new HashMap<>();
        DataFlow flow = flow(DataFlow.Role.INITIALIZER);
        CallChain.Site site = new CallChain.Site(new CallChain(type, "<init>()V", false), -1);
        Value instance = Value.of(new HeapObject.Local(site, type));
        TypeVariables variables = new TypeVariables(type);
        try {
            for (Field field : fields(type)) {
                if (injected.isInjectionPoint(field)) {
                    Value value = injected.of(
                            field, variables.resolve(field.getGenericType()), FieldModel.name(field), this::product);
                    if (code.isReviewed(field)) {
                        value = new Value(value.objects(), Set.of());
                    }
                    values.put(field, value);
                    flow.heap().store(instance, FieldModel.slot(field), value);
                }
            }
            flow.analyze(entries(type, instance));
            for (Field field : fields(type)) {
                values.put(field, export(flow, flow.heap().load(instance, FieldModel.slot(field)), field));
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            unread.add(type);
        }
        return values;
    }

    /** Returns the fields of a class and its superclasses that are not static. */
    public static List<Field> fields(Class<?> type) {
        return hierarchy(type)
                .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                .toList();
    }

    /** Returns the methods with code of a class and its superclasses, in a stable order. */
    public static List<Method> methods(Class<?> type) {
        return hierarchy(type)
                .flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
                .filter(method ->
                        !method.isSynthetic() && (method.getModifiers() & (Modifier.ABSTRACT | Modifier.NATIVE)) == 0)
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        return Stream.iterate(type, at -> at != null && !JdkModel.isJdk(at), Class::getSuperclass);
    }

    public static boolean isInitializer(Method method) {
        return method.isAnnotationPresent(Inject.class) || method.isAnnotationPresent(PostConstruct.class);
    }

    public static List<Executable> initializers(Class<?> type) {
        List<Executable> all = new ArrayList<>();
        InjectedConstructor.of(type).ifPresent(all::add);
        methods(type).stream().filter(LocalFields::isInitializer).forEach(all::add);
        return all;
    }

    /** Returns the container's call of an initializer or producer, with all parameters injected. */
    private Entry entry(Executable target, Value receiver, TypeVariables variables) {
        List<Value> arguments = new ArrayList<>();
        if (!Modifier.isStatic(target.getModifiers())) {
            arguments.add(receiver);
        }
        for (Parameter parameter : target.getParameters()) {
            String name = parameter.getName() + " of " + CallChain.simpleName(target.getDeclaringClass());
            Value value =
                    injected.of(parameter, variables.resolve(parameter.getParameterizedType()), name, this::product);
            boolean reviewed = Stream.<AnnotatedElement>of(parameter, target, target.getDeclaringClass())
                    .anyMatch(code::isReviewed);
            arguments.add(reviewed ? new Value(value.objects(), Set.of()) : value);
        }
        return Entry.of(target, arguments);
    }

    private @Nullable Value product(Class<?> owner, Member producer) {
        DataFlow flow = flow(DataFlow.Role.INITIALIZER);
        if (!flow.application().contains(owner)) {
            return null;
        }
        if (products.putIfAbsent(producer, Value.NONE) == null) {
            Value value = Value.NONE;
            if (producer instanceof Field field) {
                value = Modifier.isStatic(field.getModifiers()) ? initial(field) : initial(owner, field);
            } else if (producer instanceof Method method) {
                try {
                    Value receiver = Value.of(new HeapObject.Shared(owner, true));
                    flow.analyze(List.of(entry(method, receiver, new TypeVariables(owner))));
                    value = export(flow, flow.returned(), null);
                    if (flow.trace().contextUse == ContextUse.CERTAIN) {
                        value = value.or(Value.of(HeapObject.Scoped.PRODUCED));
                    }
                } catch (IOException | RuntimeException | LinkageError e) {
                    unread.add(owner);
                }
            }
            products.put(producer, value);
        }
        return products.get(producer);
    }

    /** Converts a value of one analysis for use in others, which do not know its heap. */
    private Value export(DataFlow flow, Value value, @Nullable Field holder) {
        Set<HeapObject> objects = new LinkedHashSet<>();
        Value all = value;
        for (HeapObject object : value.objects()) {
            if (object instanceof HeapObject.Local local
                    && (local.type() == null || !flow.application().contains(local.type()))) {
                if (holder != null) {
                    objects.add(new HeapObject.Held(holder));
                }
                // A collection of injected beans or of lambdas is modeled as its elements. One that holds the entries
                // of a replicated map is still local.
                all = all.or(flow.heap().load(Value.of(local), Heap.ELEMENTS).without(HeapObject.Service.class));
            } else if (object instanceof HeapObject.Lambda lambda) {
                for (int i = 0; i < lambda.captures(); i++) {
                    all = all.dependingOn(flow.heap().load(Value.of(lambda), "capture " + i));
                }
            }
        }
        for (HeapObject object : all.objects()) {
            if (object instanceof HeapObject.Literal) {
                continue;
            }
            if (!(object instanceof HeapObject.Local local)) {
                objects.add(object);
            } else if (local.type() != null && flow.application().contains(local.type())) {
                objects.add(new HeapObject.Shared(local.type(), false));
                for (Field field : fields(local.type())) {
                    // The placeholder ends the recursion if objects refer to each other.
                    if (plain.putIfAbsent(field, Value.NONE) == null) {
                        Value content = export(flow, flow.heap().stored(local, FieldModel.slot(field)), field);
                        plain.put(field, new Value(content.objects(), Set.of()));
                    }
                }
            }
        }
        // Drop Math.pow and threads: they are too often harmless to be reported where the value is only used.
        return new Value(
                objects,
                flow.heap().deepSources(List.of(all)).sources().stream()
                        .filter(source -> source.kind() != Kind.POWER && source.kind() != Kind.THREADS)
                        .filter(source -> !flow.calls().isOverwritten(source)
                                && !flow.implicit().isReplaced(source))
                        .filter(source -> (source.kind() != Kind.UNORDERED && source.kind() != Kind.HASHED)
                                || value.sources().contains(source))
                        .collect(Collectors.toCollection(LinkedHashSet::new)));
    }
}
