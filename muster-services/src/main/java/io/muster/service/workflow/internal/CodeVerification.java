package io.muster.service.workflow.internal;

import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.bytecode.CodeFingerprint;
import io.muster.bytecode.CodeSources;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.VerifiedCode;
import io.muster.service.workflow.WorkflowMismatch;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which workflows must replay their open executions on one engine before this node runs them and is ready.
 *
 * <p>Each node verifies changed code once. The last node of a rollout thus checks the executions that the old nodes
 * have begun meanwhile. This class is thread-safe.
 */
public final class CodeVerification {
    private static final String PENDING = ServiceCodes.NOT_VERIFIED + " the open workflows have not been verified yet";

    private final WorkflowCatalog catalog;
    private final boolean exempt;
    private final VerifiedCode file;
    private final Set<Long> passed = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> fingerprints = new ConcurrentHashMap<>();
    private volatile @Nullable String mismatch;

    /** Creates the verification of an engine, whose name is part of the name of its file. */
    public CodeVerification(MusterConfig config, WorkflowCatalog catalog, String engine) {
        this.catalog = catalog;
        this.exempt = config.client() || config.preset() == Preset.DEVELOPMENT;
        this.file = new VerifiedCode(config, "verified-" + engine + ".state");
        passed.addAll(file.read());
    }

    /** Returns whether this node may run the executions of a workflow. The code of a job is never replayed. */
    public boolean admits(String name) {
        WorkflowType type = catalog.workflow(name);
        return exempt || type == null || type.job() || (!catalog.held() && passed.contains(fingerprint(name)));
    }

    /** Returns the workflows that have not passed yet. */
    public Set<String> pending() {
        Set<String> names = new TreeSet<>(catalog.names());
        names.removeIf(this::admits);
        return names;
    }

    /** Unlike {@link WorkflowType#fingerprint}, this needs no instance. The jar stands in for the instance's fields. */
    private long fingerprint(String name) {
        return fingerprints.computeIfAbsent(name, _ -> {
            WorkflowType type = Objects.requireNonNull(catalog.workflow(name));
            long code = 31 * CodeFingerprint.of(type.codeClass(), catalog.implementations())
                    + CodeSources.hash(type.codeClass());
            return 31 * (31 * code + name.hashCode()) + type.options().version();
        });
    }

    /** Returns whether a mismatch stops a rollout. A rollback leaves the executions of the newer build waiting. */
    public boolean stops(WorkflowMismatch found) {
        return !found.warning()
                && catalog.waiting()
                        .builds()
                        .newer(Definition.workflow(found.type(), 0))
                        .isEmpty();
    }

    /** Admits the replayed workflows, except those with one of the given mismatches. */
    public synchronized void conclude(Collection<String> replayed, List<WorkflowMismatch> stopping) {
        Set<String> clean = new TreeSet<>(replayed);
        stopping.forEach(found -> clean.remove(found.type()));
        clean.forEach(name -> passed.add(fingerprint(name)));
        if (!clean.isEmpty()) {
            file.replace(fingerprints.values().stream().filter(passed::contains).toList());
        }
        String text = stopping.stream()
                .findFirst()
                .map(first -> ServiceCodes.NOT_VERIFIED + " this node cannot replay workflow " + first.type() + "/"
                        + first.key() + ": " + first.difference() + ". Raise the workflow's version and keep the"
                        + " old path under wf.version(), or terminate the execution")
                .orElse(null);
        if (text != null && !text.equals(mismatch)) {
            Driver.LOG.log(Level.WARNING, text);
        }
        mismatch = text;
    }

    /** Returns whether the last replay has found a mismatch. */
    public boolean hasFailed() {
        return mismatch != null;
    }

    /** Returns why this node is not ready, or empty. */
    public Optional<String> failure() {
        return pending().isEmpty() ? Optional.empty() : Optional.of(Objects.requireNonNullElse(mismatch, PENDING));
    }
}
