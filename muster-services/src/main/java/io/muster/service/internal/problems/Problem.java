package io.muster.service.internal.problems;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that needs an operator.
 *
 * @param kind the label of a {@link ProblemKind}; a newer node may send others
 * @param title the kind in words
 * @param critical whether the cluster has stopped some of its work, or may do so at the next failure
 * @param node the node that it concerns, or empty
 * @param subject the group, type, task or credential that it concerns, or empty
 * @param cause what is wrong, without values of the application and without paths
 * @param count the number of executions or messages with this cause; 1 for other problems
 * @param example a whole message, which only administrators may see; or empty
 * @param remedy the page and section of the manual
 */
public record Problem(
        String kind,
        String title,
        boolean critical,
        String node,
        String subject,
        String cause,
        long count,
        String example,
        String remedy) {
    /**
     * The placeholder cause for work that was counted, but whose failures were not read or do not fit into the list.
     */
    public static final String OTHER_CAUSES = "not examined";

    private static final List<String> ORDER =
            Stream.of(ProblemKind.values()).map(ProblemKind::label).toList();

    /** Returns whether this problem is of the given kind. */
    public boolean is(ProblemKind other) {
        return kind.equals(other.label());
    }

    /** Returns this problem as callers other than administrators see it. */
    public Problem withoutExample() {
        return new Problem(kind, title, critical, node, subject, cause, count, "", remedy);
    }

    /** Returns one line for people. */
    public String summary() {
        String place = Stream.of(node, subject).filter(part -> !part.isEmpty()).collect(Collectors.joining(" "));
        return title + (place.isEmpty() ? "" : " (" + place + ")") + ": " + (count > 1 ? count + " x " : "") + cause;
    }

    /**
     * Returns a key that stays the same while this problem lasts. For a node's problem it omits the text of the
     * message, whose figures change.
     */
    public List<String> identity() {
        String lasting = node.isEmpty()
                ? cause
                : cause.startsWith("MUSTER-") && !is(ProblemKind.NODE_UNREADY) ? cause.split(" ", 2)[0] : "";
        return List.of(kind, node, subject, lasting);
    }

    private Problem plus(Problem other) {
        return new Problem(
                kind,
                title,
                critical,
                node,
                subject,
                cause,
                node.isEmpty() ? count + other.count : count,
                example,
                remedy);
    }

    /**
     * Merges equal problems by adding their counts, and sorts them by urgency and count. If one node or the cluster has
     * more than {@code max} problems of a kind, the excess ones are merged into one.
     */
    static List<Problem> merged(Stream<Problem> problems, int max) {
        Map<List<String>, Problem> distinct = new LinkedHashMap<>();
        problems.forEach(problem -> distinct.merge(problem.identity(), problem, Problem::plus));
        Comparator<Problem> order = Comparator.<Problem>comparingInt(problem -> ORDER.indexOf(problem.kind))
                .thenComparing(Problem::node)
                .thenComparing(problem -> problem.cause.equals(OTHER_CAUSES))
                .thenComparing(Problem::count, Comparator.reverseOrder())
                .thenComparing(Problem::subject)
                .thenComparing(Problem::cause);
        Map<List<String>, Integer> seen = new HashMap<>();
        Map<List<String>, Problem> kept = new LinkedHashMap<>();
        for (Problem each : distinct.values().stream().sorted(order).toList()) {
            Problem shown = seen.merge(List.of(each.kind, each.node), 1, Integer::sum) <= max
                    ? each
                    : new Problem(
                            each.kind,
                            each.title,
                            each.critical,
                            each.node,
                            "",
                            OTHER_CAUSES,
                            each.count,
                            "",
                            each.remedy);
            kept.merge(shown.identity(), shown, Problem::plus);
        }
        return List.copyOf(kept.values());
    }
}
