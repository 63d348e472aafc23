package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody.Constant;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognizes the instructions that name a job, a workflow or a durable topic. Each is described by its kind and its
 * stored name, as in {@code job Mailer.send}. This class is not thread-safe.
 */
final class WorkReferences {
    private static final String JOB_METHOD = ")Lio/muster/service/job/JobMethod";
    private static final String JOB_TYPE = "Lio/muster/service/job/JobType;";
    private static final String TOPIC = "Lio/muster/service/topic/DurableTopic;";

    private final OwnClasses classes;

    WorkReferences(OwnClasses classes) {
        this.classes = classes;
    }

    /** Returns the jobs that a method reference can stand for, or none if the instruction refers to no job. */
    List<String> jobs(Instruction instruction, Class<?> user) {
        Use site = instruction.use();
        Use target = instruction.lambda();
        if (site == null || target == null || !site.descriptor().contains(JOB_METHOD)) {
            return List.of();
        }
        return Classes.load(target.owner(), user).stream()
                .flatMap(owner -> Stream.concat(Stream.of(owner), classes.substitutes(owner).stream()))
                .flatMap(bean -> job(bean, target).stream())
                .distinct()
                .toList();
    }

    private static Optional<String> job(Class<?> bean, Use target) {
        return Declarations.hierarchy(bean).stream()
                .flatMap(type -> Declarations.code(type).stream())
                .filter(method -> Classes.signature(method).equals(target.method()))
                .flatMap(method -> name(method, "Job", "name", bean.getSimpleName() + "." + target.name()).stream())
                .findFirst()
                .map(name -> "job " + name);
    }

    /** Returns the workflow that a class implements, if any. */
    static Optional<String> workflow(Class<?> type) {
        return Stream.of(type.getAnnotations())
                        .anyMatch(each -> each.annotationType().getName().equals("io.muster.cdi.Workflow"))
                ? name(type, "Workflow", "name", type.getSimpleName()).map(name -> "workflow " + name)
                : Optional.empty();
    }

    private static Optional<String> name(AnnotatedElement element, String annotation, String key, String fallback) {
        return Declarations.attribute(element, annotation, key).map(name -> name.isEmpty() ? fallback : name);
    }

    /** Returns the work that a method names, once for each place. A field counts with the handle that it holds. */
    List<String> in(Part method, Class<?> user) throws IOException {
        List<String> found = new ArrayList<>();
        for (MethodBody body : method.bodies) {
            List<Instruction> code = body.instructions();
            for (int at = 0; at < code.size(); at++) {
                Use use = code.get(at).use();
                boolean readsHandle = use != null
                        && code.get(at).opcode() == Opcode.GETFIELD
                        && List.of(JOB_TYPE, TOPIC).contains(use.descriptor());
                Field field = use != null && readsHandle
                        ? Declarations.field(use, user).orElse(null)
                        : null;
                (field == null ? named(code, at, user) : heldBy(field)).ifPresent(found::add);
            }
        }
        return found;
    }

    private Optional<String> named(List<Instruction> code, int at, Class<?> user) {
        Use use = code.get(at).use();
        Constant constant = code.get(at).constant();
        if (constant != null && constant.isClass()) {
            return Classes.load(constant.text(), user).flatMap(WorkReferences::workflow);
        }
        if (use != null
                && use.owner().equals("io/muster/service/topic/Topics")
                && use.descriptor().endsWith(TOPIC)) {
            // The name and the class of the messages directly precede the call.
            Constant name = at < 2 ? null : code.get(at - 2).constant();
            return name == null || name.isClass() ? Optional.empty() : Optional.of("topic " + name.text());
        }
        return jobs(code.get(at), user).stream().findFirst();
    }

    /** Returns the work of a field that is injected, or that a method of its class assigns. */
    private Optional<String> heldBy(Field field) throws IOException {
        Class<?> owner = field.getDeclaringClass();
        Optional<String> injected = Stream.<AnnotatedElement>concat(
                        Stream.of(field),
                        Declarations.code(owner).stream()
                                .flatMap(code -> Stream.of(code.getParameters()))
                                .filter(each -> each.getParameterizedType().equals(field.getGenericType())))
                .flatMap(point -> name(point, "Named", "value", field.getName()).stream())
                .findFirst();
        if (injected.isPresent()) {
            return injected.map(name -> "topic " + name);
        }
        for (Part method : classes.normalized(owner).methods().values()) {
            for (MethodBody body : method.bodies) {
                Optional<String> latest = Optional.empty();
                for (int at = 0; at < body.instructions().size(); at++) {
                    Optional<String> here = named(body.instructions(), at, owner);
                    latest = here.isPresent() ? here : latest;
                    Use use = body.instructions().get(at).use();
                    if (use != null
                            && use.opcode() == Opcode.PUTFIELD
                            && use.name().equals(field.getName())) {
                        return latest;
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the fields and methods that a method uses, without the jobs that it only refers to. */
    List<Use> membersWithoutJobs(Part method, Class<?> user) {
        List<Use> referred = new ArrayList<>();
        List<Use> run = new ArrayList<>();
        for (MethodBody body : method.bodies) {
            for (Instruction instruction : body.instructions()) {
                Use use = instruction.lambda() != null ? instruction.lambda() : instruction.use();
                if (use != null) {
                    (jobs(instruction, user).isEmpty() ? run : referred).add(use);
                }
            }
        }
        return method.members.stream()
                .filter(member -> !contains(referred, member) || contains(run, member))
                .toList();
    }

    private static boolean contains(List<Use> uses, Use member) {
        return uses.stream()
                .anyMatch(use ->
                        use.owner().equals(member.owner()) && use.method().equals(member.method()));
    }
}
