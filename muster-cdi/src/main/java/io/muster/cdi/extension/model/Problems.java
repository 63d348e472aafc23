package io.muster.cdi.extension.model;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects deployment problems so that they are reported together, in a stable order. Problems with one cause become
 * one entry, with the highest severity among them. Used only by the deploying thread.
 */
public final class Problems {
    private static final Comparator<DeploymentProblem> BY_SEVERITY = Comparator.comparing(DeploymentProblem::severity);

    /** The problems that a change of the named type fixes, wherever that type is used. */
    private static final Set<String> OF_TYPES = Set.of(
            DeploymentErrors.SIGNATURE_NOT_ENCODABLE,
            DeploymentErrors.FIELD_NOT_ENCODABLE,
            DeploymentErrors.DUPLICATE_STORED_NAME,
            DeploymentWarnings.EXCEPTION_NOT_WHOLE,
            DeploymentErrors.OPEN_TYPE,
            DeploymentErrors.NO_VALUE_CONSTRUCTOR);

    /** The warnings that can neither fork nor lose data. */
    private static final Set<String> HARMLESS = Set.of(
            DeploymentWarnings.ASYNCHRONOUS_WRITE,
            DeploymentWarnings.THROW_AFTER_CHANGE,
            DeploymentWarnings.LIVENESS_NEEDS_QUORUM,
            DeploymentWarnings.EXCEPTION_NOT_WHOLE,
            DeploymentWarnings.ARGUMENT_NOT_SENDABLE,
            DeploymentWarnings.MEMBER_FEATURE_ON_CLIENT,
            DeploymentWarnings.JPA_ENTITY);

    /** The problems with a value or a call that is not plain data, from the most exact to the least. */
    private static final List<String> OVERLAPPING = List.of(
            DeploymentErrors.COPY_CHANGED,
            DeploymentWarnings.LOCAL_DEPENDENCY,
            DeploymentWarnings.VALUE_NOT_STORABLE,
            DeploymentWarnings.UNKNOWN_CALL);

    private static final Set<Severity> WARNINGS = Set.of(Severity.ADVICE, Severity.WARNING_2, Severity.WARNING);
    private static final Set<Severity> STOPPING = Set.of(Severity.HAZARD, Severity.ERROR);

    private final TreeSet<DeploymentProblem> found = new TreeSet<>();

    /** The errors that a review hides without naming them. */
    private final TreeSet<DeploymentProblem> hidden = new TreeSet<>();

    /** The advice that goes before all other messages, by the causes to which it applies. */
    private final Map<String, String> leads = new HashMap<>();

    private final Places places;

    /** The mildest severity that stops the deployment, if the problem is in the application's classes. */
    private Severity failing = Severity.ERROR;

    /** Whether a review covers only the problems that it names. */
    private boolean exactReviews;

    /** Whether a hazard counts as a warning. */
    private boolean onlyWarns;

    public Problems() {
        this(new Places());
    }

    private Problems(Places places) {
        this.places = places;
    }

    /** Applies the strictness of a configuration, also to the problems so far. */
    public void configure(MusterConfig config) {
        exactReviews = CdiKeys.isStrict2(config);
        onlyWarns = CdiKeys.onlyWarns(config);
        if (CdiKeys.isStrict(config)) {
            failing = exactReviews ? Severity.WARNING_2 : Severity.WARNING;
        }
        List<DeploymentProblem> earlier =
                Stream.concat(found.stream(), hidden.stream()).toList();
        found.clear();
        hidden.clear();
        earlier.forEach(this::add);
    }

    /** Returns a copy for another run of a check. It raises no severity, and accepts only exact reviews. */
    Problems trial() {
        Problems trial = new Problems(places);
        trial.found.addAll(found);
        trial.exactReviews = true;
        return trial;
    }

    /** Returns the codes of the problems that only a trial has found, and that a review may not hide in silence. */
    Set<String> hiddenCodes(Problems trial) {
        return onlyIn(trial).map(DeploymentProblem::code).collect(Collectors.toSet());
    }

    /** Adds those problems, if they have one of some codes. */
    void addHidden(Problems trial, Collection<String> codes) {
        onlyIn(trial)
                .filter(each -> codes.contains(each.code()))
                .toList()
                .forEach(exactReviews ? this::add : hidden::add);
    }

    private Stream<DeploymentProblem> onlyIn(Problems trial) {
        Function<DeploymentProblem, List<String>> key =
                each -> List.of(each.code(), each.where(), each.place(), each.cause());
        Set<List<String>> known = found.stream().map(key).collect(Collectors.toSet());
        return trial.found.stream()
                .filter(each -> exactReviews || !WARNINGS.contains(each.severity()))
                .filter(each -> !known.contains(key.apply(each)));
    }

    /** Returns the classes of the application. Add a class before its problems, so that they get their lines. */
    public Places places() {
        return places;
    }

    /** Reports a problem that stops the deployment. */
    public void error(String code, String where, String what) {
        report(Severity.ERROR, code, where, what, "", cause(code, where, what));
    }

    /** Reports a problem that is only logged, unless {@code @DeterminismReviewed} acknowledges it. */
    public void warning(String code, String where, String what) {
        report(Severity.WARNING, code, where, what, "", cause(code, where, what));
    }

    /** Reports a problem at the place of {@code where}. */
    public void report(Severity severity, String code, String where, String what) {
        report(severity, code, where, what, "", cause(code, where, what));
    }

    /** Returns the cause of a problem. For a type, that is the end of its path and the reason, without the advice. */
    private static String cause(String code, String where, String what) {
        int last = where.lastIndexOf(": ");
        return OF_TYPES.contains(code) && last >= 0
                ? where.substring(last) + what.split("\\. ", 2)[0]
                : code + where + what;
    }

    /**
     * Reports a problem.
     *
     * @param place the file and line, or empty for those of {@code where}
     * @param cause a text that is equal for the problems that one change fixes
     */
    public void report(Severity severity, String code, String where, String what, String place, String cause) {
        add(new DeploymentProblem(
                code,
                severity == Severity.WARNING && HARMLESS.contains(code) ? Severity.ADVICE : severity,
                where,
                what,
                place.isEmpty() ? places.locate(where) : place,
                cause));
    }

    private void add(DeploymentProblem problem) {
        String where = problem.where();
        if (problem.severity() == Severity.ERROR) {
            found.add(problem);
        } else if (onlyWarns && problem.severity() == Severity.HAZARD) {
            add(problem.with(Severity.WARNING, problem.what()));
        } else if (!places.isAcknowledged(where, exactReviews ? Reviews.naming(problem.code()) : Reviews.ALL)) {
            // A warning about a property is no mistake in the code.
            boolean fails = problem.severity().compareTo(failing) >= 0 && places.isKnown(where);
            found.add(fails ? problem.with(Severity.ERROR, problem.what()) : problem);
        } else if (problem.severity() == Severity.HAZARD
                && !places.isAcknowledged(where, Reviews.naming(problem.code()))) {
            hidden.add(problem);
        }
    }

    /** Adds the errors and warnings of the configuration. */
    public void add(MusterConfig.Reading reading) {
        for (MusterConfig.Problem problem : reading.errors()) {
            error(problem.code(), problem.key(), problem.text());
        }
        for (MusterConfig.Problem problem : reading.warnings()) {
            warning(problem.code(), problem.key(), problem.text());
        }
    }

    /** Lets a problem of a member take the place of an error of that member, because it tells the cause better. */
    public void replace(String error, String better, String where) {
        List<DeploymentProblem> causes =
                found.stream().filter(each -> each.is(better, where)).toList();
        if (!causes.isEmpty() && found.removeIf(each -> each.is(error, where))) {
            causes.forEach(found::remove);
            causes.forEach(each -> found.add(each.with(Severity.ERROR, each.what())));
        }
    }

    /** Puts the first problem with one of some causes before all others, and begins it with an advice. */
    public void lead(Collection<String> causes, String advice) {
        causes.forEach(cause -> leads.putIfAbsent(cause, advice));
    }

    /** Returns whether a member has a problem with a code. */
    public boolean has(String code, String where) {
        return found.stream().anyMatch(problem -> problem.is(code, where));
    }

    /** Returns whether no problem was found. */
    public boolean isEmpty() {
        return found.isEmpty();
    }

    public List<String> warnings() {
        return entries(found, WARNINGS);
    }

    /** Returns what the deployment logs: the warnings, and the errors that a review hides without naming them. */
    public List<String> logged() {
        return Stream.concat(
                        warnings().stream(),
                        entries(hidden, STOPPING).stream()
                                .map(each ->
                                        each + ". A @DeterminismReviewed hides this error without naming its number"))
                .toList();
    }

    /** Returns the exception that lists all errors and hazards, or empty if there are none. */
    public Optional<DeploymentRejectedException> rejection() {
        return found.stream().anyMatch(problem -> STOPPING.contains(problem.severity()))
                ? Optional.of(new DeploymentRejectedException(entries(found, STOPPING)))
                : Optional.empty();
    }

    private List<String> entries(Set<DeploymentProblem> all, Set<Severity> wanted) {
        Map<String, List<DeploymentProblem>> byCause = new LinkedHashMap<>();
        all.stream().filter(problem -> !isCovered(problem, all)).forEach(problem -> byCause.computeIfAbsent(
                        problem.cause(), cause -> new ArrayList<>())
                .add(problem));
        List<String> entries = new ArrayList<>();
        Set<String> led = new LinkedHashSet<>();
        for (List<DeploymentProblem> same : byCause.values()) {
            DeploymentProblem worst = Collections.max(same, BY_SEVERITY);
            String lead = leads.get(worst.cause());
            if (!wanted.contains(worst.severity())) {
                continue;
            }
            if (lead != null && led.add(lead)) {
                String what = lead + ". This method " + worst.what();
                entries.add(led.size() - 1, worst.with(worst.severity(), what) + others(same, worst));
            } else {
                entries.add(worst + others(same, worst));
            }
        }
        return entries;
    }

    /** Returns whether the same line of the same member has a more exact problem that is at least as severe. */
    private static boolean isCovered(DeploymentProblem problem, Set<DeploymentProblem> all) {
        List<String> better = OVERLAPPING.subList(0, Math.max(0, OVERLAPPING.indexOf(problem.code())));
        return !better.isEmpty()
                && problem.place().contains(":")
                && all.stream()
                        .anyMatch(other -> better.contains(other.code())
                                && other.where().equals(problem.where())
                                && other.place().equals(problem.place())
                                && other.severity().compareTo(problem.severity()) >= 0);
    }

    private static String others(List<DeploymentProblem> same, DeploymentProblem shown) {
        List<String> names = same.stream()
                .filter(problem -> !problem.where().equals(shown.where())
                        || !problem.place().equals(shown.place()))
                .map(problem -> problem.where().split(":", 2)[0]
                        + (problem.place().isEmpty() || problem.place().equals(shown.place())
                                ? ""
                                : " (" + problem.place() + ")"))
                .distinct()
                .toList();
        return names.isEmpty() ? "" : ". The same cause affects " + String.join(", ", names);
    }
}
