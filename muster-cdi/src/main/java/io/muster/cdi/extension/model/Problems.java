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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects deployment problems so that they are reported together, in a stable order. Problems with one cause become
 * one entry, with the highest severity among them. Used only by the deploying thread.
 */
public final class Problems {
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
            DeploymentWarnings.MEMBER_FEATURE_ON_CLIENT);

    /** The problems with a value or a call that is not plain data, from the most exact to the least. */
    private static final List<String> OVERLAPPING = List.of(
            DeploymentErrors.COPY_CHANGED,
            DeploymentWarnings.LOCAL_DEPENDENCY,
            DeploymentWarnings.VALUE_NOT_STORABLE,
            DeploymentWarnings.UNKNOWN_CALL);

    /** A JPA entity is one cause, whichever bean or service refuses it. */
    private static final Pattern ENTITY = Pattern.compile("[\\w.$]+ is a JPA entity");

    private final TreeSet<DeploymentProblem> found = new TreeSet<>();

    /** The advice that goes before all other messages, by the causes to which it applies. */
    private final Map<String, String> leads = new HashMap<>();

    private final Places places;

    /** Whether only errors stop the deployment. */
    private boolean onlyWarns;

    public Problems() {
        this(new Places());
    }

    private Problems(Places places) {
        this.places = places;
    }

    /** Applies {@code muster.checks.determinism}, also to the problems so far. */
    public void configure(MusterConfig config) {
        onlyWarns = CdiKeys.onlyWarns(config);
    }

    /** Returns a copy for another run of a check. */
    Problems trial() {
        Problems trial = new Problems(places);
        trial.found.addAll(found);
        return trial;
    }

    /** Returns the codes of the problems that only a trial has found. */
    Set<String> hiddenCodes(Problems trial) {
        return onlyIn(trial).map(DeploymentProblem::code).collect(Collectors.toSet());
    }

    /** Adds those problems, if they have one of some codes. */
    void addHidden(Problems trial, Collection<String> codes) {
        onlyIn(trial).filter(each -> codes.contains(each.code())).toList().forEach(this::add);
    }

    private Stream<DeploymentProblem> onlyIn(Problems trial) {
        Function<DeploymentProblem, List<String>> key =
                each -> List.of(each.code(), each.where(), each.place(), each.cause());
        Set<List<String>> known = found.stream().map(key).collect(Collectors.toSet());
        return trial.found.stream().filter(each -> !known.contains(key.apply(each)));
    }

    /** Returns the classes of the application. Add a class before its problems, so that they get their lines. */
    public Places places() {
        return places;
    }

    /** Reports a problem that stops the deployment. */
    public void error(String code, String where, String what) {
        report(Severity.ERROR, code, where, what, "", cause(code, where, what));
    }

    /** Reports a problem that {@code @DeterminismReviewed} can acknowledge; see {@link Severity#WARNING}. */
    public void warning(String code, String where, String what) {
        report(Severity.WARNING, code, where, what, "", cause(code, where, what));
    }

    /** Reports a problem at the place of {@code where}. */
    public void report(Severity severity, String code, String where, String what) {
        report(severity, code, where, what, "", cause(code, where, what));
    }

    /** Returns the cause of a problem. For a type, that is the end of its path and the reason, without the advice. */
    private static String cause(String code, String where, String what) {
        Matcher entity = ENTITY.matcher(what);
        if (entity.find()) {
            return entity.group();
        }
        // Such a reason names its type, whichever container holds it.
        int last = what.contains(" is open: ") || what.contains(" of a library cannot")
                ? where.length()
                : where.lastIndexOf(": ");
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
        if (problem.severity() == Severity.ERROR
                || !places.isAcknowledged(problem.where(), Reviews.naming(problem.code()))) {
            found.add(problem);
        }
    }

    private boolean stops(DeploymentProblem problem) {
        return switch (problem.severity()) {
            case ADVICE -> false;
            // A warning about a property is no mistake in the code.
            case WARNING -> !onlyWarns && places.isKnown(problem.where());
            case HAZARD -> !onlyWarns;
            case ERROR -> true;
        };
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

    /** Returns the causes of the problems with the type of a field or a result, or with a part of it. */
    public List<String> causesAt(String path) {
        return found.stream()
                .filter(each -> OF_TYPES.contains(each.code()) && (each.where() + ":").startsWith(path + ":"))
                .map(DeploymentProblem::cause)
                .toList();
    }

    /** Returns whether a member has a problem with a code. */
    public boolean has(String code, String where) {
        return found.stream().anyMatch(problem -> problem.is(code, where));
    }

    /** Returns whether no problem was found. */
    public boolean isEmpty() {
        return found.isEmpty();
    }

    /** Returns the problems that are only logged. */
    public List<String> warnings() {
        return entries(false);
    }

    /** Returns the exception that lists all problems that stop the deployment, or empty if there are none. */
    public Optional<DeploymentRejectedException> rejection() {
        return found.stream().anyMatch(this::stops)
                ? Optional.of(new DeploymentRejectedException(entries(true)))
                : Optional.empty();
    }

    private List<String> entries(boolean stopping) {
        Map<String, List<DeploymentProblem>> byCause = new LinkedHashMap<>();
        found.stream()
                .filter(problem -> !isCovered(problem, found))
                .forEach(problem -> byCause.computeIfAbsent(problem.cause(), _ -> new ArrayList<>())
                        .add(problem));
        ReviewLines reviews = new ReviewLines(places, found);
        List<String> entries = new ArrayList<>();
        Set<String> led = new LinkedHashSet<>();
        for (List<DeploymentProblem> same : byCause.values()) {
            DeploymentProblem worst =
                    Collections.max(same, Comparator.comparing(this::stops).thenComparing(DeploymentProblem::severity));
            String lead = leads.get(worst.cause());
            if (stops(worst) != stopping) {
                continue;
            }
            worst = worst.with(worst.severity(), worst.what() + reviews.advice(worst, same));
            if (lead != null && led.add(lead)) {
                String what =
                        lead + (OF_TYPES.contains(worst.code()) ? ". The cause: " : ". This method ") + worst.what();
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
