package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ResourceMethods;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace.Call;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import java.lang.classfile.Opcode;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a caller that reads a replicated bean and then saves to it (problem 1162), because a write of another request
 * can come between the two calls. Under a lock of one node, any read before a write counts. A cluster lock around both
 * calls makes the caller safe.
 */
final class ReadThenWriteCheck {
    private static final String LOCKS = "io/muster/service/lock/";
    private static final Set<String> SERIAL = Set.of("jakarta.ejb.Singleton", "io.quarkus.arc.Lock");
    private static final Predicate<Instruction> ACQUIRES = calls(LOCKS + "ClusterLock\\.(acquire|tryAcquire)");
    private static final Predicate<Instruction> CLOSES = calls(LOCKS + "Held\\.close");
    private static final Predicate<Instruction> ENTERS = calls("java/util/concurrent/locks/.*\\.(lock\\w*|tryLock)")
            .or(each -> each.opcode() == Opcode.MONITORENTER);
    private static final Predicate<Instruction> EXITS =
            calls("java/util/concurrent/locks/.*\\.unlock").or(each -> each.opcode() == Opcode.MONITOREXIT);

    private final SavedTypes types;
    private final List<Finding> findings = new ArrayList<>();

    /** The methods that run inside a write or under a cluster lock. Their other callers have their own findings. */
    private final Set<Executable> guarded = new HashSet<>();

    private record Finding(Class<?> bean, Method entry, Call read, Call write, boolean saves, String place) {}

    ReadThenWriteCheck(BeanEffects effects, SavedTypes types) {
        this.types = types;
        effects.all().stream()
                .filter(BeanEffects.Effect::write)
                .forEach(write -> write.flow().trace().beanCalls.forEach(call -> guarded.add(call.method())));
    }

    /** Returns whether a method may have a finding. The calls of a skipped callee all have the site of that callee. */
    boolean suspects(Sites sites, Collection<Call> calls) {
        List<Call> writes = calls.stream().filter(call -> call.effect().write()).toList();
        boolean locks = !writes.isEmpty()
                && (sites.chains().stream().map(CallChain::executable).anyMatch(ReadThenWriteCheck::isSerial)
                        || sites.matching(ENTERS).findAny().isPresent());
        return writes.stream()
                .anyMatch(write -> calls.stream()
                        .anyMatch(read -> ((locks && isLockedHere(sites, read, write))
                                        || (types.maySave(read.effect(), write.effect())
                                                && sites.precedes(read.site(), write.site())))
                                && !isHeld(sites, ACQUIRES, CLOSES, read, write)));
    }

    /** Checks an analyzed method with all its callees, and returns whether it has a finding. */
    boolean check(Class<?> bean, Method entry, DataFlow flow) {
        Sites sites = flow.sites();
        int before = findings.size();
        for (Call write : flow.trace().calls) {
            if (!write.effect().write()
                    || write.site().chain().reviewed()
                    || flow.application().files().isReviewed(write.effect().method())) {
                continue;
            }
            flow.trace().calls.stream()
                    .filter(read -> sites.precedes(read.site(), write.site()))
                    .filter(read -> types.saves(read, write) || isLockedHere(sites, read, write))
                    .forEach(read -> {
                        Site both = Sites.beside(write.site(), read.site());
                        if (isHeld(sites, ACQUIRES, CLOSES, read, write)) {
                            frames(both).skip(1).forEach(guarded::add);
                        } else {
                            findings.add(
                                    new Finding(bean, entry, read, write, types.saves(read, write), sites.place(both)));
                        }
                    });
        }
        return findings.size() > before;
    }

    /** Reports the findings of all checked methods. */
    void report(Problems problems) {
        Set<String> reported = new HashSet<>();
        for (Finding found : findings) {
            CallChain method = innermost(Sites.beside(found.write.site(), found.read.site()));
            boolean onlyGuarded = guarded.contains(found.entry)
                    && found.entry.getAnnotations().length == 0
                    && !ResourceMethods.contains(found.bean, found.entry);
            problems.places().add(method.type());
            if (!onlyGuarded
                    && !problems.has(DeploymentWarnings.WRITE_AT_START, method.member())
                    && reported.add(method.member())) {
                problems.report(
                        Severity.HAZARD,
                        DeploymentErrors.READ_THEN_WRITE,
                        method.member(),
                        text(found, method),
                        found.place,
                        "reads and saves in " + method.type());
            }
        }
    }

    private static String text(Finding found, CallChain method) {
        String store = found.write.effect().bean().getSimpleName();
        Method caller = method.executable() instanceof Method named ? named : found.entry;
        return "reads " + found.read.effect().where() + " and then calls the write "
                + found.write.effect().where()
                + (found.saves
                        ? ", which can overwrite what another request has changed in between"
                        : " under a lock of one node, so a request on another node can come in between")
                + ". Move these lines into one write of " + store + ", such as @Replicated public "
                + name(caller.getGenericReturnType()) + " " + caller.getName()
                + Stream.of(caller.getParameters())
                        .map(each -> name(each.getParameterizedType()) + " " + each.getName())
                        .collect(Collectors.joining(", ", "(", ")"))
                + ", and call that. Take ids and times there from Replayable. If the lines do I/O, inject Locks,"
                + " and put try (Held held = locks.lock(\"" + store
                + "\").acquire(Duration.ofSeconds(10))) { ... } around them,"
                + " and around all other code that changes this data. That call throws InterruptedException and"
                + " TimeoutException";
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("\\w+[.$]", "");
    }

    /** Returns the innermost method that leads to a site, or in which the lambda that does so is written. */
    private static CallChain innermost(Site site) {
        return site.path().reversed().stream()
                .map(Site::chain)
                .filter(chain -> chain.type().isNestmateOf(site.chain().type())
                        && !chain.type().isAnonymousClass()
                        && chain.executable() instanceof Method named
                        && !named.isSynthetic())
                .findFirst()
                .orElse(site.path().getFirst().chain());
    }

    private static Stream<Executable> frames(Site site) {
        return site.path().stream().map(step -> step.chain().executable()).filter(Objects::nonNull);
    }

    /** Returns whether a read and a write run under one lock that excludes only the callers on the same node. */
    private static boolean isLockedHere(Sites sites, Call read, Call write) {
        return !read.effect().write()
                && (frames(Sites.beside(write.site(), read.site())).anyMatch(ReadThenWriteCheck::isSerial)
                        || isHeld(sites, ENTERS, EXITS, read, write));
    }

    static boolean isSerial(@Nullable Executable method) {
        return method != null
                && (Modifier.isSynchronized(method.getModifiers())
                        || Stream.of(
                                        method.getAnnotations(),
                                        method.getDeclaringClass().getAnnotations())
                                .flatMap(Stream::of)
                                .anyMatch(each ->
                                        SERIAL.contains(each.annotationType().getName())));
    }

    /** Returns whether a lock is taken before the read, and not released before the write. */
    private static boolean isHeld(
            Sites sites, Predicate<Instruction> takes, Predicate<Instruction> releases, Call read, Call write) {
        List<Site> taken = sites.matching(takes).toList();
        return taken.stream()
                .filter(lock -> sites.precedes(lock, read.site()))
                .anyMatch(lock -> sites.matching(releases)
                        .filter(end -> sites.precedes(lock, end) && sites.precedes(end, write.site()))
                        // A release in an exception handler ends the method.
                        .filter(end -> sites.precedes(new Site(end.chain(), 0), end))
                        // A release belongs to the lock that was taken last.
                        .allMatch(end -> taken.stream()
                                .anyMatch(inner -> sites.precedes(lock, inner) && sites.precedes(inner, end))));
    }

    private static Predicate<Instruction> calls(String methods) {
        Pattern pattern = Pattern.compile(methods);
        return instruction -> {
            ClassFile.Use use = instruction.use();
            return use != null
                    && use.owner().contains("lock")
                    && pattern.matcher(use.owner() + "." + use.name()).matches();
        };
    }
}
