package io.muster.cdi.extension.replica;

import io.muster.bytecode.ApplicationContent;
import io.muster.bytecode.Classes;
import io.muster.bytecode.CodeFingerprint;
import io.muster.bytecode.FormerReach;
import io.muster.bytecode.MethodFingerprints;
import io.muster.bytecode.OwnClasses;
import io.muster.bytecode.WorkStarts;
import io.muster.bytecode.WriteInputs;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.state.StateField;
import io.muster.release.CodeOutline;
import io.muster.release.StartedWork;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * The code that the replicated beans of one group depend on. It comprises the classes that they reach through
 * references, implementing beans and producers, and the application that contains them. Thread-safe.
 */
public final class BeanCode {

    private final List<ReplicatedBean<?>> beans;
    private final List<Class<?>> roots;
    private final List<Class<?>> implementations = new ArrayList<>();
    private final Map<Class<?>, List<Class<?>>> producers = new HashMap<>();
    private final Config config = ConfigProvider.getConfig();
    private @Nullable Long fingerprint;
    private CodeFingerprint.@Nullable Covered former;
    private @Nullable Analysis analysis;

    /** The results of reading the class files, which are not kept. */
    private record Analysis(ApplicationContent content, CodeOutline outline) {}

    /** Records the beans of a container. Class files are read when the hash is first needed. */
    public BeanCode(List<ReplicatedBean<?>> beans, BeanContainer container) {
        this.beans = beans;
        this.roots = beans.stream().<Class<?>>map(ReplicatedBean::javaClass).toList();
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            Class<?> owner = bean.getBeanClass();
            if (owner != null && !Classes.isOfMuster(owner)) {
                implementations.add(owner);
                bean.getTypes().forEach(type -> addProducer(type, owner));
            }
        }
    }

    private void addProducer(Type type, Class<?> owner) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        // Skip the runtime's producers of JDK types, such as configuration values: they reach most of the runtime.
        if (raw instanceof Class<?> produced
                && !produced.isAssignableFrom(owner)
                && (produced.getClassLoader() != null || isOfApplication(owner))) {
            producers.computeIfAbsent(produced, _ -> new ArrayList<>()).add(owner);
        }
    }

    private boolean isOfApplication(Class<?> type) {
        return roots.stream()
                .anyMatch(root -> Classes.sameDeclaredSource(root, type)
                        && (!Classes.sameDeclaredSource(root, BeanCode.class) || Classes.sameApplication(type, root)));
    }

    synchronized long fingerprint() {
        if (fingerprint == null) {
            fingerprint = CodeFingerprint.of(roots, implementations, producers);
        }
        return fingerprint;
    }

    long formerFingerprint() {
        return former().fingerprint();
    }

    private synchronized CodeFingerprint.Covered former() {
        if (former == null) {
            former = CodeFingerprint.former(roots, implementations, producers);
        }
        return former;
    }

    Set<String> unchangedSince(CodeOutline recorded, long recordedFingerprint) {
        List<Class<?>> earlier = beans.stream()
                .filter(bean ->
                        recorded.operations().keySet().stream().anyMatch(name -> name.startsWith(bean.name() + ".")))
                .<Class<?>>map(ReplicatedBean::javaClass)
                .toList();
        CodeFingerprint.Covered covered =
                earlier.equals(roots) ? former() : CodeFingerprint.former(earlier, implementations, producers);
        Set<Class<?>> identical = covered.fingerprint() == recordedFingerprint ? covered.classes() : Set.of();
        List<FormerReach.Write> writes = new ArrayList<>();
        for (ReplicatedBean<?> bean : beans) {
            for (BeanMethod method : bean.methods()) {
                if (method instanceof BeanMethod.WriteMethod write) {
                    String name = bean.name() + "." + write.id();
                    writes.add(new FormerReach.Write(
                            name, bean.javaClass(), write.invoker().method(), recorded.reachOf(name)));
                }
            }
        }
        OwnClasses classes = ownClasses(content());
        Set<String> proven = new HashSet<>(new FormerReach(classes, producers)
                .unchanged(writes, new MethodFingerprints(classes, inputs(classes)), identical));
        // An earlier version has recorded the hash of the whole release for a write that starts work.
        writes.stream()
                .filter(write -> content().unreadable() == null
                        && write.recorded() == (content().hash() ^ fingerprint()))
                .forEach(write -> proven.add(write.name()));
        return proven;
    }

    ApplicationContent content() {
        return analysis().content;
    }

    CodeOutline outline() {
        return analysis().outline;
    }

    private synchronized Analysis analysis() {
        if (analysis == null) {
            ApplicationContent files = ApplicationContent.of(roots);
            OwnClasses classes = ownClasses(files);
            WriteInputs inputs = inputs(classes);
            Set<String> local = Stream.of(Objects.toString(property(CdiKeys.NODE_LOCAL.name()), "")
                            .split(",", -1))
                    .map(String::strip)
                    .collect(Collectors.toSet());
            ApplicationContent content = files.with(
                    inputs.names(), inputs.names().properties(config::getPropertyNames, this::property), local);
            long release = content.unreadable() == null ? content.hash() ^ fingerprint() : 0;
            WorkStarts starts = new WorkStarts(
                    classes, inputs, beans.stream().flatMap(BeanCode::writes).toList());
            analysis = new Analysis(content, outlineOf(new MethodFingerprints(classes, inputs), starts, release));
        }
        return analysis;
    }

    private OwnClasses ownClasses(ApplicationContent files) {
        Set<Field> stored = beans.stream().flatMap(BeanCode::stateFields).collect(Collectors.toSet());
        return new OwnClasses(files, stored::contains);
    }

    private WriteInputs inputs(OwnClasses classes) {
        WriteInputs inputs = new WriteInputs(classes, implementations);
        beans.forEach(bean -> writes(bean).forEach(write -> inputs.add(bean.javaClass(), write)));
        return inputs;
    }

    private static Stream<Field> stateFields(ReplicatedBean<?> bean) {
        Set<String> ids = bean.state().fields().stream().map(StateField::id).collect(Collectors.toSet());
        return Stream.<Class<?>>iterate(bean.javaClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> ids.contains(field.getDeclaringClass().getSimpleName() + "." + field.getName()));
    }

    private static Stream<Method> writes(ReplicatedBean<?> bean) {
        return Stream.concat(
                        StreamSupport.stream(bean.methods().spliterator(), false)
                                .filter(BeanMethod.WriteMethod.class::isInstance)
                                .map(write -> write.invoker().method()),
                        bean.migrations().stream()
                                .map(migration -> migration.invoker().method()))
                .sorted(Comparator.comparing(Method::toString));
    }

    private @Nullable String property(String name) {
        try {
            return config.getConfigValue(name).getValue();
        } catch (NoSuchElementException | IllegalArgumentException | SecurityException unresolved) {
            // A write gets no value either.
            return null;
        }
    }

    /** Returns the outline. {@code release} is the hash on which a write with an open reach depends. */
    private CodeOutline outlineOf(MethodFingerprints fingerprints, WorkStarts starts, long release) {
        SortedMap<String, List<TypeCodec<?>>> state = new TreeMap<>();
        SortedMap<String, List<TypeCodec<?>>> writes = new TreeMap<>();
        SortedMap<String, List<TypeCodec<?>>> reads = new TreeMap<>();
        SortedMap<String, CodeOutline.Operation> operations = new TreeMap<>();
        SortedSet<String> dropped = new TreeSet<>();
        for (ReplicatedBean<?> bean : beans) {
            String prefix = bean.name() + ".";
            state.putAll(bean.state().places(prefix));
            bean.state().dropped().forEach(name -> dropped.add(prefix + name));
            for (BeanMethod method : bean.methods()) {
                Method code = method.invoker().method();
                if (method instanceof BeanMethod.WriteMethod write) {
                    List<String> formerly =
                            write.formerly().stream().map(id -> prefix + id).toList();
                    operations.put(
                            prefix + write.id(),
                            operation(
                                    write,
                                    fingerprints.uses(code),
                                    fingerprints.reach(bean.javaClass(), code).orElse(release),
                                    formerly));
                    Stream.concat(formerly.stream(), Stream.of(prefix + write.id()))
                            .forEach(name -> {
                                addCall(writes, name, write.arguments(), write.result());
                                StartedWork.record(dropped, name, starts.in(code), starts.beside(code));
                            });
                } else if (method instanceof BeanMethod.ReadMethod read) {
                    operations.put(prefix + read.id(), operation(read, fingerprints.uses(code), 0, List.of()));
                    addCall(reads, prefix + read.id(), read.arguments(), read.result());
                }
            }
        }
        if (beans.stream().anyMatch(bean -> !bean.migrations().isEmpty())) {
            dropped.add(CodeOutline.MIGRATES);
        }
        StoredTypes stored = StoredTypes.of(state);
        dropped.addAll(CodeOutline.derivedIn(stored));
        return new CodeOutline(stored, StoredTypes.of(writes), StoredTypes.of(reads), operations, dropped);
    }

    private static CodeOutline.Operation operation(BeanMethod method, long uses, long reach, List<String> formerly) {
        Method code = method.invoker().method();
        String signature = Stream.concat(Stream.of(code.getParameterTypes()), Stream.of(code.getReturnType()))
                .map(Class::getSimpleName)
                .collect(Collectors.joining(","));
        return new CodeOutline.Operation(
                method instanceof BeanMethod.WriteMethod,
                signature,
                uses,
                reach,
                formerly,
                method.failures().ownNames());
    }

    private static void addCall(
            Map<String, List<TypeCodec<?>>> places,
            String name,
            @Nullable ArgumentsCodec arguments,
            @Nullable TypeCodec<?> result) {
        if (arguments != null) {
            places.put(name, arguments.codecs());
        }
        if (result != null) {
            places.put("the result of " + name, List.of(result));
        }
    }
}
