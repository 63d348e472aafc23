package io.muster.codec.view;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The plan by which an import adds elements to a list or a queue. A repeated import adds nothing.
 *
 * @param outcomes one for each element
 * @param retained the size to which the list is cut first
 * @param indexes where each written element is then inserted, in the order of the elements
 */
public record ListMerge(List<LineOutcome> outcomes, int retained, List<Integer> indexes) {
    /**
     * An element of a file.
     *
     * @param content an object that equals the content of each equal element
     * @param occurrence for a lost element, the number of equal ones that the list has with it; otherwise 0
     */
    public record Element(Object content, int position, int occurrence) {}

    /** Plans a merge into a list of a size. {@code present} returns the content at an index. */
    public static ListMerge of(int size, IntFunction<Object> present, List<Element> elements, boolean overwrite) {
        return elements.stream().anyMatch(element -> element.occurrence > 0)
                ? byValue(size, present, elements)
                : byPosition(size, present, elements, overwrite);
    }

    /** Other elements may have moved since these were lost, so their positions only say where to insert them. */
    private static ListMerge byValue(int size, IntFunction<Object> present, List<Element> elements) {
        Map<Object, Integer> counts = new HashMap<>();
        elements.forEach(element -> counts.put(element.content, 0));
        for (int i = 0; i < size; i++) {
            counts.computeIfPresent(present.apply(i), (_, count) -> count + 1);
        }
        List<LineOutcome> outcomes = new ArrayList<>();
        List<Integer> indexes = new ArrayList<>();
        for (Element element : elements) {
            boolean missing = counts.getOrDefault(element.content, 0) < Math.max(1, element.occurrence);
            outcomes.add(missing ? LineOutcome.ADDED : LineOutcome.UNCHANGED);
            if (missing) {
                counts.merge(element.content, 1, Integer::sum);
                indexes.add(Math.min(element.position, size + indexes.size()));
            }
        }
        return new ListMerge(outcomes, size, indexes);
    }

    /** From the first difference on, the list either stays as it is or is replaced. */
    private static ListMerge byPosition(
            int size, IntFunction<Object> present, List<Element> elements, boolean overwrite) {
        List<LineOutcome> outcomes = new ArrayList<>();
        List<Object> appended = new ArrayList<>();
        List<Integer> indexes = new ArrayList<>();
        int retained = size;
        boolean differs = false;
        for (Element element : elements) {
            int at = element.position;
            boolean taken = at < retained + appended.size();
            boolean equal =
                    taken && element.content.equals(at < retained ? present.apply(at) : appended.get(at - retained));
            LineOutcome outcome =
                    differs ? LineOutcome.KEPT : LineOutcome.of(taken, equal, overwrite && appended.isEmpty());
            differs = outcome == LineOutcome.KEPT;
            retained = outcome == LineOutcome.REPLACED ? at : retained;
            outcomes.add(outcome);
            if (outcome.writes()) {
                indexes.add(retained + appended.size());
                appended.add(element.content);
            }
        }
        return new ListMerge(outcomes, retained, indexes);
    }
}
