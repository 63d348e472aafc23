package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.ApplicationClasses;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Trace.Comparison;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reports comparisons by identity that a copy or a restart changes (problem 1135). They use {@code ==}, or the {@code
 * equals} of a class that has none of its own.
 */
record IdentityCheck(DataFlow flow, String where, Severity certain, Problems problems) {
    /** Checks a read or a write. */
    void inBean(Method method) {
        for (Comparison comparison : flow.trace().comparisons) {
            Class<?> type = type(comparison)
                    .or(() -> elementType(method, comparison.right()))
                    .or(() -> elementType(method, comparison.left()))
                    .orElse(null);
            if (type == null || !isByIdentity(flow, comparison, type)) {
                continue;
            }
            boolean value = type == String.class
                    || Number.class.isAssignableFrom(type)
                    || type == UUID.class
                    || type.getPackageName().equals("java.time");
            if (either(
                    comparison,
                    side -> isArgument(side, comparison),
                    side -> is(side, HeapObject.State.class) || is(side, HeapObject.Literal.class))) {
                report(comparison, type, true, "The argument is a copy, so it is never the same object");
            } else if (value
                    && either(
                            comparison,
                            side -> is(side, HeapObject.State.class),
                            side -> !side.objects().isEmpty())) {
                report(comparison, type, true, "A snapshot does not keep the identity of such a value");
            } else if (type.isRecord()
                    && is(comparison.left().or(comparison.right()), HeapObject.State.class)
                    && !comparison.left().objects().equals(comparison.right().objects())) {
                report(comparison, type, false, "A snapshot may not keep the identity of a record");
            }
        }
    }

    /** Checks a method that calls replicated beans. */
    void inCaller() {
        for (Comparison comparison : flow.trace().comparisons) {
            for (Trace.Call call : flow.trace().calls) {
                Predicate<HeapObject> copied = call::returnsState;
                if (either(
                        comparison,
                        side -> !side.objects().isEmpty()
                                && side.objects().stream().allMatch(copied),
                        side -> isKnown(side) && side.objects().stream().noneMatch(copied))) {
                    type(comparison)
                            .filter(type -> type != String.class && isByIdentity(flow, comparison, type))
                            .ifPresent(type -> report(
                                    comparison,
                                    type,
                                    !type.isRecord() && !JdkModel.isJdk(type),
                                    "The result of " + call.effect().where() + " is a copy"));
                }
            }
        }
    }

    /** Returns whether a comparison may be by identity, and may have a copy on one side. */
    static boolean mayReport(DataFlow flow, Comparison comparison) {
        Class<?> type =
                comparison.right().declaredClass(comparison.site().chain().type());
        return comparison.left().or(comparison.right()).has(HeapObject.Given.class)
                && type != String.class
                && isByIdentity(flow, comparison, type != null && isConcrete(type) ? type : Object.class);
    }

    /** Returns whether the origin of a value is known. The result of a library may be any object. */
    private static boolean isKnown(Value value) {
        return !value.objects().isEmpty()
                && value.objects().stream()
                        .allMatch(object -> object instanceof HeapObject.Given
                                || (object instanceof HeapObject.Local created && created.type() != null));
    }

    /** Returns whether a value is an argument that the write has not stored before a comparison. */
    private boolean isArgument(Value value, Comparison comparison) {
        return is(value, HeapObject.Given.class)
                && !(flow.heap().isKept(value)
                        && flow.trace().changes.stream()
                                .anyMatch(change -> change.target().has(HeapObject.State.class)
                                        && flow.sites().precedes(change.site(), comparison.site())));
    }

    private static boolean is(Value value, Class<? extends HeapObject> kind) {
        return !value.objects().isEmpty() && value.objects().stream().allMatch(kind::isInstance);
    }

    private static boolean either(Comparison comparison, Predicate<Value> one, Predicate<Value> other) {
        return (one.test(comparison.left()) && other.test(comparison.right()))
                || (one.test(comparison.right()) && other.test(comparison.left()));
    }

    private static Optional<Class<?>> type(Comparison comparison) {
        return Stream.of(comparison.right(), comparison.left())
                .<Class<?>>flatMap(side -> Stream.ofNullable(
                        side.declaredClass(comparison.site().chain().type())))
                .filter(IdentityCheck::isConcrete)
                .findFirst();
    }

    /** Returns the class of a value that is an argument or an element of one, from the signature of the method. */
    private Optional<Class<?>> elementType(Method method, Value value) {
        if (value.objects().size() != 1 || !(value.objects().iterator().next() instanceof HeapObject.Given given)) {
            return Optional.empty();
        }
        Type type = new TypeVariables(flow.application().bean())
                .resolve(method.getGenericParameterTypes()[given.origin().index()]);
        for (String slot : given.path()) {
            type = slot.equals(Heap.ELEMENTS) && type instanceof ParameterizedType generic
                    ? List.of(generic.getActualTypeArguments()).getLast()
                    : Object.class;
        }
        return Optional.<Class<?>>of(TypeVariables.erasure(type)).filter(IdentityCheck::isConcrete);
    }

    private static boolean isConcrete(Class<?> type) {
        return type.isArray() || (type != Object.class && !Modifier.isAbstract(type.getModifiers()));
    }

    private static boolean isByIdentity(DataFlow flow, Comparison comparison, Class<?> type) {
        Site site = comparison.site();
        if (site.chain().reviewed() || type.isEnum() || type == Class.class || type == Boolean.class) {
            return false;
        }
        if (comparison.operation().equals(Comparison.SAME)) {
            // An equals or compareTo often begins with == as a shortcut.
            return !site.chain().method().matches("(equals|compare(To)?)\\(.*") && !isFollowedByEquals(flow, site);
        }
        boolean sorted = Comparable.class.isAssignableFrom(type) && isKeyed(comparison);
        return !sorted
                && ClassMembers.hierarchy(type)
                        .noneMatch(at -> ApplicationClasses.executable(at, "equals(Ljava/lang/Object;)Z") != null);
    }

    private static boolean isFollowedByEquals(DataFlow flow, Site site) {
        List<Instruction> code = flow.sites().around(site);
        return code.stream()
                .skip(site.index())
                .filter(each -> each.line() == code.get(site.index()).line())
                .map(Instruction::use)
                .anyMatch(use -> use != null && use.name().equals("equals"));
    }

    /** Returns whether a lookup is in a set or a map that may be sorted, and then does not use {@code equals}. */
    private static boolean isKeyed(Comparison comparison) {
        return comparison
                .operation()
                .matches("(Tree|Sorted|Navigable|Concurrent(SkipList|Navigable)?)?(Set|Map)\\.(?!.*alue$).*");
    }

    /** Returns whether the bean's class mentions a comparator, with which it may create a sorted collection. */
    private boolean mayHaveComparator() {
        return ClassMembers.hierarchy(flow.application().bean())
                .flatMap(at -> ClassFile.find(at).stream())
                .map(ClassFile::references)
                .anyMatch(names -> names.contains(Comparator.class.getName())
                        && names.stream().anyMatch(name -> name.matches("java\\.util\\..*(Tree|SkipList).*")));
    }

    private void report(Comparison comparison, Class<?> type, boolean always, String reason) {
        if (isKeyed(comparison) && mayHaveComparator()) {
            return;
        }
        String name = type.getSimpleName();
        String remedy = flow.application().contains(type)
                ? "Give " + name + " equals and hashCode, or compare ids"
                : "Compare ids";
        if (type.isArray()) {
            remedy = "Compare with Arrays.equals(a, b)";
        } else if (comparison.operation().equals(Comparison.SAME)) {
            remedy = JdkModel.isJdk(type) || type.isRecord() ? "Write Objects.equals(a, b) instead" : "Compare ids";
        }
        // The JDK shares the boxes of small numbers, so their comparison may work.
        boolean boxed = type.getPackageName().equals("java.lang") && type != String.class && !type.isArray();
        problems.report(
                always && !boxed && !comparison.inserts() ? certain : Severity.WARNING,
                DeploymentErrors.COMPARED_BY_IDENTITY,
                where,
                "compares instances of " + name + " by identity, with " + comparison.operation() + " in "
                        + comparison.site().chain() + ". " + reason + ". " + remedy,
                flow.sites().place(comparison.site()),
                remedy.startsWith("Give") ? "equals of " + type.getName() : Sites.id(comparison.site()));
    }
}
