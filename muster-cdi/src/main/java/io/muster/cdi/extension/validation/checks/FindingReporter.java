package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.Write;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.declarations.CodeCheck;
import io.muster.cdi.extension.validation.declarations.MethodTable;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.ChangeOrder;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.DataFlow.Findings;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the findings of one write or read into problems.
 *
 * @param certain the severity of what certainly loses or forks data
 */
record FindingReporter(
        MethodTable table, Method method, DataFlow flow, Findings findings, Severity certain, Problems problems) {
    private static final String EVERY_NODE = "A write runs on every node, and again at a replay";

    /** Reports the changes that a read makes or may make. */
    void inRead() {
        String where = table.where(method);
        findings.changes()
                .forEach((field, operation) -> problems.report(
                        certain,
                        DeploymentErrors.READ_CHANGES_STATE,
                        where,
                        CodeCheck.readWrites(table, method, "changes the contents of " + field + " by " + operation)
                                + ", or change a copy if the change need not last",
                        "",
                        CodeCheck.cause(where)));
        // CodeCheck has refused the direct forms.
        if (!problems.has(DeploymentErrors.READ_WRITES, where)) {
            Stream.concat(
                            flow.trace().assignedState.stream().map(field -> "stores to " + field),
                            flow.trace().calledWrites.stream()
                                    .map(write -> "calls the write "
                                            + write.getDeclaringClass().getSimpleName() + "." + write.getName()))
                    .forEach(what -> problems.report(
                            certain,
                            DeploymentErrors.READ_WRITES,
                            where,
                            CodeCheck.readWrites(table, method, what),
                            "",
                            CodeCheck.cause(where)));
        }
        for (Nondeterminism source : findings.sources()) {
            if (source.kind() == Kind.UNKNOWN && source.field() == null && !callsUnstorableField(source)) {
                source.report(
                        problems,
                        Severity.WARNING,
                        DeploymentWarnings.UNKNOWN_CALL,
                        where,
                        "is a read and passes state to " + source.what() + " in " + source.chain()
                                + ", which may change one replica only. Pass a copy");
            }
        }
    }

    /**
     * Reports the inputs and effects of a write, and an exception that can follow a change.
     *
     * @param ownStorage whether the bean has snapshot methods, so that it may keep its state in files
     */
    void inWrite(LocalData data, boolean ownStorage) {
        Set<Nondeterminism> needed = flow.requests().needed(findings);
        Set<String> reported = new HashSet<>();
        List<Nondeterminism> sources = findings.sources().stream()
                .filter(source ->
                        source.kind() != Kind.SETTING && !source.kind().isImplicit())
                .filter(source -> (source.kind() != Kind.THREADS && source.kind() != Kind.UNKNOWN)
                        || !flow.trace().handedOver.contains(source.fix().place()))
                .filter(source -> !callsUnstorableField(source))
                .filter(source -> !(ownStorage && (source.kind() == Kind.IO || source.kind() == Kind.FILES)))
                .sorted(Comparator.comparing(source -> source.kind() == Kind.REQUEST
                        ? !needed.contains(source)
                        : !findings.reached().containsKey(source)))
                .toList();
        for (Nondeterminism source : sources) {
            String target = findings.reached().get(source);
            boolean isCall = source.field() == null;
            if (!reported.add(source.fix().cause())) {
                continue;
            }
            if (isCall && source.kind().crossesBoundary()) {
                reportCall(source, needed.contains(source));
            } else if (target != null) {
                boolean forks = source.kind().alwaysDiffers()
                        || (isCall && source.kind() == Kind.IO)
                        || data.forks(source, flow);
                Severity severity = forks ? certain : Severity.WARNING;
                String ofCall = limited(severity) != Severity.HAZARD
                        ? DeploymentWarnings.NONDETERMINISM
                        : DeploymentErrors.NONDETERMINISTIC_STATE;
                report(
                        severity,
                        isCall && source.kind() != Kind.CALENDAR ? ofCall : DeploymentWarnings.LOCAL_DEPENDENCY,
                        source,
                        ", which can differ between replicas and affects " + target);
            } else if (isCall && source.kind().alwaysReported() && reported.add(source.what())) {
                report(
                        Severity.WARNING,
                        DeploymentWarnings.NONDETERMINISM,
                        source,
                        source.kind().alwaysDiffers()
                                ? ", which can differ between replicas. The check cannot rule out that it affects the"
                                        + " state or the result"
                                : ". " + EVERY_NODE);
            }
        }
        reportImplicit(sources);
        if (!problems.has(DeploymentErrors.ROLLBACK_IGNORED, table.where(method))) {
            reportLateException();
        }
        reportPassword();
        if (flow.trace().startsWork && table.migrations().containsValue(method)) {
            problems.report(
                    certain,
                    DeploymentErrors.EFFECT_IN_WRITE,
                    table.where(method),
                    "is a migration and starts work, which only a write can do. Call a write after the deployment");
        }
    }

    /** Returns whether an unknown call goes to the type of a state field that must be replaced anyway. */
    private boolean callsUnstorableField(Nondeterminism source) {
        return source.kind() == Kind.UNKNOWN
                && LocalFields.fields(flow.application().bean()).stream()
                        .anyMatch(field -> source.what()
                                        .startsWith(field.getType().getSimpleName() + ".")
                                && !problems.causesAt(FieldModel.name(field)).isEmpty());
    }

    /** Reports the settings that a write depends on, as problems of a cluster without releases. */
    void settings() {
        findings.reached().forEach((source, target) -> {
            if (source.kind() == Kind.SETTING) {
                report(
                        Severity.WARNING,
                        DeploymentWarnings.LOCAL_DEPENDENCY,
                        source,
                        ", which can differ between replicas and affects " + target);
            }
        });
    }

    private void reportCall(Nondeterminism source, boolean needed) {
        if (source.kind() == Kind.REQUEST && problems.has(DeploymentErrors.OTHER_COMPONENT, table.where(method))) {
            return;
        }
        switch (source.kind()) {
            case REQUEST ->
                report(
                        needed ? certain : Severity.WARNING,
                        DeploymentErrors.REQUEST_IN_WRITE,
                        source,
                        ", but a write runs on every node, without the request or the thread of its caller");
            case HTTP, SEND, JOB, SERVICE ->
                report(certain, DeploymentErrors.EFFECT_IN_WRITE, source, ". " + EVERY_NODE);
            case HINT -> report(Severity.WARNING, DeploymentErrors.EFFECT_IN_WRITE, source, ". " + EVERY_NODE);
            case GAUGE ->
                report(
                        Severity.ADVICE,
                        DeploymentWarnings.UNKNOWN_CALL,
                        source,
                        ", but a node that loads a snapshot skips the write, so its gauge is missing or stale");
            case EVENT ->
                report(
                        Severity.WARNING,
                        DeploymentWarnings.EVENT_IN_WRITE,
                        source,
                        ", so the event is fired on every node, and again at a replay");
            default ->
                report(
                        Severity.WARNING,
                        DeploymentWarnings.UNKNOWN_CALL,
                        source,
                        ". " + EVERY_NODE + ", so the call must have no effect and always give the same result");
        }
    }

    private void report(Severity severity, String code, Nondeterminism source, String consequence) {
        problems.report(
                limited(severity),
                code,
                table.where(method),
                "uses " + source.what() + " in " + source.chain() + consequence + ". "
                        + source.fix().remedy(),
                source.fix().place(),
                source.cause(severity));
    }

    /** Lowers the findings of a read or a task that is told to become a write. They are no mistakes yet. */
    private Severity limited(Severity severity) {
        Severity limit = table.isWrite(method) || table.isHook(method) ? certain : Severity.WARNING;
        return severity.compareTo(limit) < 0 ? severity : limit;
    }

    /** Reports what safe calls take from their JVM, unless the same call is among the reported inputs. */
    private void reportImplicit(List<Nondeterminism> sources) {
        findings.reached().forEach((source, target) -> {
            if ((source.kind() == Kind.PERMUTED || source.kind() == Kind.IMPLICIT)
                    && sources.stream()
                            .noneMatch(other ->
                                    other.fix().cause().equals(source.fix().cause())
                                            && findings.reached().containsKey(other))) {
                report(
                        Severity.WARNING,
                        DeploymentWarnings.NONDETERMINISM,
                        source,
                        ", which can differ between two JVMs and affects " + target);
            }
        });
    }

    /** Reports a write that hashes a password, because every node keeps its arguments in the log. */
    private void reportPassword() {
        boolean named = Stream.concat(
                        Stream.of(method.getParameters()).map(Parameter::getName),
                        flow.trace().loads.stream()
                                .filter(load -> load.holder().has(Heap.HeapObject.Given.class))
                                .map(Trace.Load::slot))
                .anyMatch(name -> name.matches("(?i)(?!.*(hash|digest)\\w*$).*(passw|pwd|passphrase).*"));
        flow.trace().hashes.forEach((site, call) -> {
            if (method.getParameterCount() > 0
                    && !site.chain().reviewed()
                    && (named || CallTable.isForPasswords(call))) {
                problems.report(
                        limited(certain),
                        DeploymentErrors.PASSWORD_IN_LOG,
                        table.where(method),
                        "hashes a password, but the arguments of a write enter the log of every node as they are. Hash"
                                + " it in the caller, and pass only the hash",
                        "",
                        "password in " + table.where(method));
            }
        });
    }

    private void reportLateException() {
        Write options = table.annotation(method, Write.class);
        ChangeOrder.LateException late = findings.lateException();
        if (late != null && !table.isHook(method) && (options == null || !options.rollback())) {
            problems.report(
                    Severity.WARNING,
                    DeploymentWarnings.THROW_AFTER_CHANGE,
                    table.where(method),
                    late.text() + ". Unlike a transaction, a write keeps the changes before its exception. Check"
                            + " before the first change, or use @Write(rollback = true)",
                    late.place(),
                    table.where(method) + late);
        }
    }
}
