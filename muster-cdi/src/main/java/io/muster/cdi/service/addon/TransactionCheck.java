package io.muster.cdi.service.addon;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.checks.RepeatedWork;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.cdi.extension.validation.flow.InjectedBeans;
import io.muster.cdi.extension.validation.flow.ReceiverWalk;
import io.muster.codes.DeploymentWarnings;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityRef;
import io.muster.service.internal.sql.TransactionGuard;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.Workflows;
import java.lang.classfile.Opcode;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports what a rollback would not undo: work that a transaction or an SQL step starts (problem 1160), and a write of
 * a bean in a transaction that also changes the database (1163).
 */
final class TransactionCheck {
    private static final Map<Class<?>, Set<String>> STARTS = Map.of(
            Jobs.class, Set.of("enqueue"),
            JobType.class, Set.of("enqueue", "enqueueAll", "reschedule"),
            Workflows.class, Set.of("start", "startAll", "signalWithStart", "execute"),
            WorkflowExecution.class, Set.of("signal", "request"),
            WorkflowHandle.class, Set.of("signal", "request"),
            EntityRef.class, Set.of("tell"),
            Entities.class, Set.of("tellAll"),
            DurableTopic.class, Set.of("publish", "publishAll"));
    private static final Pattern CHANGES_ROWS = Pattern.compile(
            "(jakarta/persistence|org/hibernate|java/sql)/.*[.](persist|merge|remove|execute(Large)?(Update|Batch))");

    private final InjectedBeans injected;
    private final Set<Method> startingWork;
    private final Problems problems;

    TransactionCheck(InjectedBeans injected, Set<Method> startingWork, Problems problems) {
        this.injected = injected;
        this.startingWork = startingWork;
        this.problems = problems;
    }

    /** Checks some beans. Without a database, the transactions that EJBs have by default do not count. */
    void check(List<Class<?>> beans, boolean database) {
        for (Class<?> bean :
                beans.stream().filter(TransactionCheck::mayCallServices).toList()) {
            List<Method> methods = ClassMembers.methods(bean).stream()
                    .filter(method -> !method.isSynthetic()
                            && (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                    .sorted(Comparator.comparing(Method::toString))
                    .toList();
            List<Method> transactions = new ArrayList<>();
            Walk shared = new Walk(bean);
            for (Method method : methods) {
                TransactionAttribute attribute = TransactionAttribute.of(bean, method);
                if (RepeatedWork.isSqlStep(bean, method)) {
                    shared.from(method, "SQL step", true);
                } else if (attribute.isInside() && (attribute.explicit() || database)) {
                    shared.from(method, "transaction", attribute.explicit());
                    transactions.add(method);
                }
            }
            // A walk of its own for each method costs more, and few classes need it.
            if (shared.changesRows && !shared.writes.isEmpty()) {
                transactions.forEach(method -> checkBothChanges(bean, method));
            }
        }
    }

    private void checkBothChanges(Class<?> bean, Method method) {
        Walk own = new Walk(bean);
        own.from(method, "transaction", TransactionAttribute.of(bean, method).explicit());
        if (own.changesRows) {
            own.writes.forEach((call, write) -> own.report(
                    DeploymentWarnings.WRITE_BESIDE_SQL,
                    call,
                    "the write " + write,
                    ", which also changes the database. A rollback would not undo the write. Inject"
                            + " io.muster.service.outbox.Outbox, and "
                            + TransactionGuard.remedy(TransactionGuard.WRITE, "it")
                            + ". If the write should survive a rollback, call it from another bean's method with"
                            + " @Transactional(NOT_SUPPORTED)"));
        }
    }

    /** Leaves out replicated beans, because the job of a write is a part of that write. */
    private static boolean mayCallServices(Class<?> type) {
        return !Classes.isOfJdk(type) && !Classes.isOfMuster(type) && !Stereotypes.isReplicated(type);
    }

    /** The code that some methods of a bean run in their transactions. It visits each method once. */
    private final class Walk {
        /** The calls of writes that have no other finding, each with the name of its write. */
        final Map<ReceiverWalk.Call, String> writes = new LinkedHashMap<>();

        boolean changesRows;

        /** The method references that only name a job. */
        private final Set<ReceiverWalk.Call> jobNames = new HashSet<>();

        private final Class<?> bean;
        private final ReceiverWalk walk = new ReceiverWalk(injected::of, this::inspect, this::follow);
        private String origin = "";
        private String kind = "";
        private boolean explicit;
        private boolean commitsTells;

        Walk(Class<?> bean) {
            this.bean = bean;
        }

        void from(Method method, String kindOfTransaction, boolean isExplicit) {
            origin = bean.getSimpleName() + "." + method.getName();
            kind = kindOfTransaction;
            explicit = isExplicit;
            commitsTells = RepeatedWork.isRpcWith("persisted", bean, method);
            walk.from(bean, method);
        }

        private boolean follow(ReceiverWalk.Call call, Class<?> receiver, Executable target) {
            if (isAfterCompletion(call) || jobNames.contains(call)) {
                return false;
            }
            if (Stereotypes.isReplicated(receiver) && WriteAnnotations.isWrite(target)) {
                String write = receiver.getSimpleName() + "." + target.getName();
                if (explicit && target instanceof Method method && startingWork.contains(method)) {
                    reportStart(call, "the write " + write + ", which starts work,", TransactionGuard.WRITE);
                } else {
                    writes.put(call, write);
                }
            }
            return mayCallServices(receiver)
                    && (Classes.sameApplication(receiver, bean)
                            || Classes.rootPackage(receiver.getPackageName())
                                    .equals(Classes.rootPackage(bean.getPackageName())))
                    && (call.onThis()
                            || !TransactionAttribute.of(receiver, target).isApart());
        }

        private void inspect(Executable method, MethodBody body, List<ReceiverWalk.Call> calls) {
            for (ReceiverWalk.Call call : calls) {
                if (call.use().opcode() == Opcode.INVOKEDYNAMIC && namesOnlyAJob(body, call.use())) {
                    jobNames.add(call);
                }
                inspect(call);
            }
        }

        private void inspect(ReceiverWalk.Call call) {
            String name = call.use().name();
            if (isAfterCompletion(call)) {
                return;
            }
            changesRows |= CHANGES_ROWS.matcher(call.use().owner() + "." + name).matches() || isChangeByPanache(call);
            if (STARTS.getOrDefault(call.owner(), Set.of()).contains(name)
                    && !(commitsTells && name.startsWith("tell"))) {
                reportStart(call, call.owner().getSimpleName() + "." + name, name);
            }
        }

        private void reportStart(ReceiverWalk.Call call, String callee, String name) {
            report(
                    DeploymentWarnings.ENQUEUE_IN_TRANSACTION,
                    call,
                    callee,
                    ", so the work can begin before the commit, and also runs after a rollback. Inject"
                            + " io.muster.service.outbox.Outbox, and "
                            + TransactionGuard.remedy(
                                    name, kind.equals("transaction") ? "it" : "outbox.on(step.connection())"));
        }

        void report(String code, ReceiverWalk.Call call, String callee, String rest) {
            Class<?> type = call.in().getDeclaringClass();
            String method = call.in() instanceof Method ? call.in().getName() : "<init>";
            while (type.isAnonymousClass()) {
                Method enclosing = type.getEnclosingMethod();
                method = enclosing == null ? "<init>" : enclosing.getName();
                type = type.getEnclosingClass();
            }
            String where = type.getSimpleName() + "." + method.replaceAll("^lambda\\$|\\$.*", "");
            problems.places().add(type);
            problems.report(
                    Severity.WARNING,
                    code,
                    where,
                    "calls " + callee + " inside "
                            + (where.equals(origin) ? "its " + kind : "the " + kind + " of " + origin) + rest,
                    "",
                    code + where + callee);
        }
    }

    /** Returns whether a call is in the callback of a {@code Synchronization} that runs after the transaction. */
    private static boolean isAfterCompletion(ReceiverWalk.Call call) {
        return call.in().getName().equals("afterCompletion");
    }

    private static boolean namesOnlyAJob(MethodBody body, ClassFile.Use target) {
        List<String> sites = body.instructions().stream()
                .filter(each -> Stream.ofNullable(each.lambda())
                        .anyMatch(named -> named.owner().equals(target.owner())
                                && named.method().equals(target.method())))
                .map(each -> Objects.requireNonNull(each.use()).descriptor())
                .toList();
        return !sites.isEmpty() && sites.stream().allMatch(site -> site.contains(")Lio/muster/service/job/JobMethod"));
    }

    /** The entities and repositories of Quarkus inherit these methods. */
    private static boolean isChangeByPanache(ReceiverWalk.Call call) {
        return call.use().name().matches("persist.*|delete.*|update")
                && CopyObjects.supertypes(call.owner()).stream()
                        .anyMatch(type -> type.getName().startsWith("io.quarkus.hibernate.orm.panache."));
    }
}
