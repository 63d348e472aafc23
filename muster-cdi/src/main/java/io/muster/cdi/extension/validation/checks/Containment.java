package io.muster.cdi.extension.validation.checks;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Places;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.validation.declarations.HookReader;
import io.muster.cdi.extension.validation.declarations.MethodTable;
import io.muster.cdi.extension.validation.flow.ApplicationClasses;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.InjectedConstructor;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.Interceptions;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Operand;
import io.muster.cdi.extension.validation.flow.SharedAccess;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.type.TypeVariables;
import io.muster.spi.ValueCodec;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.interceptor.AroundInvoke;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.classfile.Opcode;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a copy of a group's beans cannot change the running application.
 *
 * <p>A copy reaches live objects only through static fields, injections and code that is not read. So its code may
 * assign no static field and no field of a shared class, may load from such a field nothing that the JDK could change
 * for it, and may call only what {@link SharedAccess} lists. The rule needs no data flow, and every doubt refuses.
 * {@code @DeterminismReviewed} does not count, because it says nothing about a second instance.
 */
public final class Containment {
    private static final int METHODS_MAX = 10_000;
    /** The methods that codecs, JSON libraries and serializers call by reflection. */
    private static final Pattern ACCESSORS = Pattern.compile("(get|set|is)[A-Z].*|builder|read(Object|Resolve)");

    private final CodeWalk code = new CodeWalk();
    private final List<ReplicatedBean<?>> beans;
    private final BeanManager container;
    private final CopyObjects objects;
    private final Interceptions interceptions;
    /** The methods that can run, each with the first chain of calls that was found for it. */
    private final Map<Place, CallChain> reached = new LinkedHashMap<>();

    private final List<String> breaches = new ArrayList<>();

    private record Place(Class<?> type, String method) {}

    private Containment(List<ReplicatedBean<?>> beans, BeanManager container) {
        this.beans = beans;
        this.container = container;
        Map<Class<?>, ReplicatedBean<?>> byClass = new LinkedHashMap<>();
        beans.forEach(bean -> byClass.put(bean.javaClass(), bean));
        this.objects = new CopyObjects(List.copyOf(byClass.keySet()), container, code);
        LocalFields local = new LocalFields(
                beans.getFirst().javaClass(), code, new InjectedValues(container, true), (_, _) -> false);
        this.interceptions = new Interceptions(container, byClass, local.libraries());
    }

    /** Describes how a copy of the beans of one group might change a live object; empty if it cannot. */
    public static Optional<String> breach(List<ReplicatedBean<?>> beans, BeanManager container) {
        try {
            return new Containment(beans, container).search();
        } catch (IOException | RuntimeException | LinkageError e) {
            return Optional.of("its code cannot be checked (" + e + ")");
        }
    }

    private Optional<String> search() throws IOException {
        beans.forEach(this::addBean);
        List<ValueCodec<?>> codecs = new ArrayList<>();
        ServiceLoader.load(ValueCodec.class, beans.getFirst().javaClass().getClassLoader())
                .forEach(codecs::add);
        int size;
        // Only the last pass counts, because only it knows all classes.
        do {
            size = objects.size() + reached.size();
            breaches.clear();
            for (ValueCodec<?> codec : codecs) {
                if (objects.decoded.contains(codec.type())
                        && objects.isRead(codec.getClass())
                        && !objects.shareClass(codec.getClass())) {
                    breaches.add("the codec " + name(codec.getClass()) + " cannot be checked");
                }
            }
            List.copyOf(objects.created).forEach(this::create);
            List.copyOf(objects.producers).forEach(each -> initialize(each.getDeclaringClass(), each));
            List.copyOf(objects.all).forEach(this::addCallbacks);
            for (Class<?> lambda : List.copyOf(objects.lambdas)) {
                readCandidates(lambda);
            }
            for (CallChain method : List.copyOf(reached.values())) {
                read(method);
            }
        } while (size != objects.size() + reached.size() && reached.size() <= METHODS_MAX);
        if (reached.size() > METHODS_MAX) {
            breaches.add("it runs more than " + METHODS_MAX + " methods, which is too many to check");
        }
        return breaches.stream().findFirst();
    }

    private void addBean(ReplicatedBean<?> bean) {
        TypeVariables variables = new TypeVariables(bean.javaClass());
        MethodTable table = new MethodTable(bean.type(), new Problems());
        HookReader hooks = new HookReader(bean.javaClass(), table, new Problems());
        Stream.of(
                        table.writes().values(),
                        table.migrations().values(),
                        hooks.annotated(Snapshot.class),
                        hooks.annotated(Restore.class))
                .flatMap(Collection::stream)
                .forEach(method -> {
                    enter(method);
                    Stream.of(method.getGenericParameterTypes())
                            .map(variables::resolve)
                            .forEach(objects::decode);
                });
        bean.state().fields().forEach(field -> objects.decode(variables.resolve(field.type())));
    }

    private void enter(Executable method) {
        if (objects.isRead(method.getDeclaringClass())) {
            reached.computeIfAbsent(
                    new Place(method.getDeclaringClass(), Classes.signature(method)),
                    place -> new CallChain(place.type(), place.method(), false));
        }
    }

    /** Adds what the container runs for a new instance. A shared object in a field counts only once it is loaded. */
    private void create(Class<?> bean) {
        LocalFields.initializers(bean).forEach(each -> initialize(bean, each));
        LocalFields.fields(bean).stream()
                .filter(objects::isInjectionPoint)
                .forEach(field -> objects.inject(field, new TypeVariables(bean).resolve(field.getGenericType()), true));
    }

    private void initialize(Class<?> bean, Executable method) {
        enter(method);
        for (Parameter parameter : method.getParameters()) {
            if (!objects.inject(parameter, new TypeVariables(bean).resolve(parameter.getParameterizedType()), true)) {
                breaches.add(name(bean) + " is given a shared " + name(parameter.getType()));
            }
        }
    }

    /** Adds the methods of a class that codecs and other unread code can call. */
    private void addCallbacks(Class<?> type) {
        boolean decoded = objects.decoded.contains(type) && !type.isEnum();
        if (decoded) {
            Stream.of(type.getDeclaredConstructors()).forEach(this::enter);
            LocalFields.methods(type).stream()
                    .filter(method -> ACCESSORS.matcher(method.getName()).matches()
                            || (Modifier.isStatic(method.getModifiers()) && method.getAnnotations().length > 0))
                    .forEach(this::enter);
            if (objects.shared.contains(type)
                    && LocalFields.fields(type).stream()
                            .anyMatch(field -> !Modifier.isFinal(field.getModifiers())
                                    || !objects.share(field.getGenericType()))) {
                breaches.add("the state may contain a shared " + name(type) + ", which a snapshot would overwrite");
            }
        }
        if (type.isRecord() && (decoded || !objects.shared.contains(type))) {
            Stream.of(type.getRecordComponents()).forEach(each -> enter(each.getAccessor()));
        }
        for (Class<?> parent : CopyObjects.supertypes(type)) {
            if (Classes.isOfMuster(parent)
                    || (parent != AutoCloseable.class && code.verdict(parent, "") == Kind.SAFE)) {
                for (Method method : parent.getDeclaredMethods()) {
                    for (Class<?> owner : declaring(type, Classes.signature(method))) {
                        Optional.ofNullable(ApplicationClasses.executable(owner, Classes.signature(method)))
                                .ifPresent(this::enter);
                    }
                }
            }
        }
    }

    /** Returns the class whose method runs for a receiver, or else all interfaces with such a default method. */
    private List<Class<?>> declaring(Class<?> receiver, String method) {
        List<Class<?>> found = CopyObjects.supertypes(receiver).stream()
                .filter(type -> {
                    Executable declared = ApplicationClasses.executable(type, method);
                    return declared != null && !Modifier.isAbstract(declared.getModifiers());
                })
                .toList();
        return found.isEmpty() || found.getFirst().isInterface() ? found : found.subList(0, 1);
    }

    private void read(CallChain method) throws IOException {
        ClassFile file = code.file(method.type());
        if (!file.methods().contains(method.method())) {
            breaches.add(method + " has no code that could be checked");
            return;
        }
        read(method, file, _ -> true);
    }

    /** Nothing tells which expression has made a lambda, so all of its host with the same interface count. */
    private void readCandidates(Class<?> lambda) throws IOException {
        Class<?> host = CopyObjects.hostOf(lambda).orElseThrow();
        ClassFile file = code.file(host);
        for (String method : file.methods()) {
            read(new CallChain(host, method, false), file, instruction -> {
                ClassFile.Use use = instruction.use();
                return use != null
                        && use.opcode() == Opcode.INVOKEDYNAMIC
                        && Stream.of(lambda.getInterfaces())
                                .anyMatch(face -> use.descriptor().endsWith(")" + face.descriptorString()));
            });
        }
    }

    private void read(CallChain method, ClassFile file, Predicate<Instruction> chosen) throws IOException {
        List<Instruction> body = file.body(method.method()).instructions();
        for (int at = 0; at < body.size(); at++) {
            String breach = chosen.test(body.get(at)) ? check(method, body, at) : null;
            if (breach != null) {
                breaches.add(method + " " + breach + " ("
                        + Places.of(file, body.get(at).line()) + ")");
            }
        }
    }

    private @Nullable String check(CallChain method, List<Instruction> body, int at) {
        Instruction instruction = body.get(at);
        addDecoded(method, body, at);
        ClassFile.Use use = instruction.use();
        if (use != null && use.opcode() == Opcode.INVOKEDYNAMIC) {
            Class<?> result = Value.NONE
                    .as(ClassFile.Descriptor.of(use.descriptor()).result())
                    .declaredClass(method.type());
            if (result != null) {
                objects.implemented.add(result);
            }
            use = instruction.lambda();
            // The reference by which a write names a job is not called.
            if (use != null && result != null && result.getPackageName().equals("io.muster.service.job")) {
                return null;
            }
        }
        if (use == null) {
            return null;
        }
        Class<?> owner = Classes.load(use.owner(), method.type()).orElse(null);
        if (owner == null) {
            return "uses the missing class " + use.owner();
        }
        if (use.opcode() == Opcode.NEW && objects.isRead(owner)) {
            objects.all.add(owner);
        }
        if (!instruction.is(Opcode.Kind.FIELD_ACCESS)) {
            return instruction.opcode() == Opcode.NEW ? null : call(method, owner, use);
        }
        String name = use.name();
        Field field = CopyObjects.supertypes(owner).stream()
                .flatMap(type -> ClassMembers.field(type, name).stream())
                .findFirst()
                .orElseThrow();
        return switch (use.opcode()) {
            case GETSTATIC, GETFIELD ->
                mayLoad(field) || isOnlyRead(body, at, field.getGenericType())
                        ? null
                        : "may change the shared object in " + FieldModel.name(field);
            default ->
                use.opcode() == Opcode.PUTFIELD
                                && (objects.shared.stream().noneMatch(owner::isAssignableFrom)
                                        || Modifier.isFinal(field.getModifiers())
                                        || initializes(method, body, at))
                        ? null
                        : "assigns the shared field " + FieldModel.name(field);
        };
    }

    /** Returns whether a shared container is only read, and likewise any container that the code gets from it. */
    private boolean isOnlyRead(List<Instruction> body, int at, Type type) {
        if (!SharedAccess.isOnlyRead(body, at)) {
            return false;
        }
        if (objects.shareElements(type)) {
            return true;
        }
        Operand lookup = Operand.of(body, at).filter(Operand::first).orElse(null);
        ClassFile.Use call = lookup == null ? null : lookup.user().use();
        Type values = call != null && call.name().matches("get(OrDefault|First|Last)?") ? objects.valuesOf(type) : null;
        return lookup != null && values != null && isOnlyRead(body, lookup.index(), values);
    }

    /** Adds the classes that code names for a codec, and those that it may keep in a field of type {@code Object}. */
    private void addDecoded(CallChain method, List<Instruction> body, int at) {
        MethodBody.Constant constant = body.get(at).constant();
        String cast = body.get(at).cast();
        if (constant != null && constant.isClass()) {
            ClassFile.Use call =
                    Operand.of(body, at).map(operand -> operand.user().use()).orElse(null);
            if (call == null || !call.name().matches("get\\w*(Name|Logger|Stream)|fromResource|start")) {
                Classes.load(constant.text(), method.type()).ifPresent(objects::decode);
            }
        } else if (!cast.isEmpty()) {
            Classes.load(cast, method.type())
                    .filter(type -> objects.decoded.contains(Object.class) && !objects.injected.contains(type))
                    .ifPresent(objects::decode);
        }
    }

    /** Returns whether a constructor assigns a field of the new object. */
    private static boolean initializes(CallChain method, List<Instruction> body, int store) {
        return method.method().startsWith("<init>")
                && IntStream.range(0, store)
                        .filter(at -> body.get(at).opcode() == Opcode.ALOAD
                                && body.get(at).operand() == 0)
                        .anyMatch(at -> Operand.of(body, at)
                                .filter(use -> use.index() == store && use.first())
                                .isPresent());
    }

    private boolean mayLoad(Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (Modifier.isStatic(field.getModifiers())) {
            return !objects.isRead(owner)
                    || field.isSynthetic()
                    || objects.shareConstant(field, null, 0)
                    || objects.share(field.getGenericType());
        }
        boolean allowed = true;
        for (Class<?> holder :
                objects.all.stream().filter(owner::isAssignableFrom).toList()) {
            Type type = new TypeVariables(holder).resolve(field.getGenericType());
            boolean shared = objects.shared.contains(holder);
            if (objects.isInjectionPoint(field)) {
                allowed &= objects.inject(field, type, !shared);
            } else if (shared || hasAnnotation(field, "(.*[.$])?(Resource|EJB|Context)")) {
                Parameter given = objects.injected.contains(holder) ? injectedInto(holder, field) : null;
                allowed &= given == null ? objects.share(type) : objects.inject(given, type, false);
            }
        }
        return allowed;
    }

    /** Returns the only parameter of a bean's constructor that has the type of a final field, or null. */
    private static @Nullable Parameter injectedInto(Class<?> bean, Field field) {
        List<Parameter> fitting = InjectedConstructor.of(bean).stream()
                .flatMap(constructor -> Stream.of(constructor.getParameters()))
                .filter(parameter -> parameter.getParameterizedType().equals(field.getGenericType()))
                .toList();
        return fitting.size() == 1 && Modifier.isFinal(field.getModifiers()) ? fitting.getFirst() : null;
    }

    private @Nullable String call(CallChain caller, Class<?> owner, ClassFile.Use use) {
        String text = "calls " + name(owner) + "." + use.name() + "(), ";
        List<Class<?>> targets =
                new ArrayList<>(objects.isRead(owner) ? declaring(owner, use.method()) : List.of(owner));
        for (Class<?> receiver : use.isVirtual() && owner != Object.class ? objects.all : Set.<Class<?>>of()) {
            if (owner.isAssignableFrom(receiver)) {
                targets.addAll(declaring(receiver, use.method()));
                if (runsMore(caller, receiver, use)) {
                    return text + "for which the container may run an interceptor, a decorator or a read of the copy";
                }
            }
        }
        boolean known = (!targets.isEmpty()
                        || owner.isAnnotation()
                        || objects.implemented.stream().anyMatch(owner::isAssignableFrom))
                && !(use.isVirtual()
                        && objects.isRead(owner)
                        && objects.opaque.stream().anyMatch(owner::isAssignableFrom));
        for (Class<?> target : targets) {
            Kind verdict = code.verdict(target, use.method());
            if (objects.isRead(target) && verdict != Kind.SAFE) {
                reached.computeIfAbsent(
                        new Place(target, use.method()), _ -> caller.then(0, target, use.method(), false));
            } else {
                known &= SharedAccess.isContained(target, use, verdict);
            }
        }
        return known ? null : text + "which may act outside the copy";
    }

    /** Returns whether the container can add code to a call of a bean. Replicated beans call each other directly. */
    private boolean runsMore(CallChain caller, Class<?> bean, ClassFile.Use use) {
        boolean live = objects.injected.contains(bean);
        if (!(live || objects.created.contains(bean))
                || (objects.beans.contains(bean) && objects.beans.stream().anyMatch(caller.type()::isAssignableFrom))) {
            return false;
        }
        boolean intercepted = LocalFields.methods(bean).stream()
                .anyMatch(method -> method.isAnnotationPresent(AroundInvoke.class)
                        || (method.getName().equals(use.name())
                                && !interceptions.bindings(bean, method).isEmpty()));
        // The first call creates a live bean, which would then keep what it has read from the copy.
        boolean readsCopy = live
                && LocalFields.initializers(bean).stream()
                        .flatMap(each -> code.from(each, bean, _ -> true).steps().stream())
                        .anyMatch(step -> step.use().isVirtual()
                                && objects.beans.stream().anyMatch(step.type()::isAssignableFrom));
        return intercepted
                || readsCopy
                || container.getBeans(bean, Any.Literal.INSTANCE).stream()
                        .anyMatch(each -> !container
                                .resolveDecorators(
                                        each.getTypes(), each.getQualifiers().toArray(Annotation[]::new))
                                .isEmpty());
    }

    private static String name(Class<?> type) {
        return CallChain.simpleName(type);
    }
}
