package io.muster.generated.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * The oracle. A fact that a write or a read has returned stays true, and a call that has failed has no effect. A call
 * without an answer may take effect once.
 */
final class Receipts {
    private static final Pattern FACT = Pattern.compile("([a-z]+\\d*) (\\w+=[^;]*);");

    /** The facts that are wrong in every history. */
    private static final Pattern WRONG =
            Pattern.compile("runs=(?!1$).*|refund=(?!5000$).*|active=false|token=null|shared=false");

    private final Map<String, Set<String>> told = new TreeMap<>();
    private final Set<String> failed = new TreeSet<>();

    void onResult(String facts) {
        parse(facts)
                .forEach((call, ofCall) ->
                        told.computeIfAbsent(call, any -> new TreeSet<>()).addAll(ofCall));
    }

    void onFailure(String call) {
        failed.add(call);
    }

    /** Checks the result of a linearizable read of the whole state, which began after the last answer. */
    void onRead(String node, String facts) {
        assertEquals(Map.of(), contradictions(facts), "the state on " + node + " contradicts an answer");
        onResult(facts);
    }

    /**
     * Checks the state after a forced replay, and takes back the answers that it has changed.
     *
     * @param announced for the name of a method, how many of its calls the operator was told might change
     */
    void onForce(String facts, ToLongFunction<String> announced) {
        Map<String, Integer> counts = new TreeMap<>();
        contradictions(facts).forEach((call, difference) -> {
            String method = call.replaceAll("\\d", "");
            assertTrue(
                    counts.merge(method, 1, Integer::sum) <= announced.applyAsLong(method),
                    () -> "force has changed a call that it did not list: " + call + " " + difference);
            told.remove(call);
            failed.remove(call);
        });
    }

    /** Takes back the facts whose names match a pattern, because the operator has accepted their listed loss. */
    void onDropped(String names) {
        told.values().forEach(facts -> facts.removeIf(fact -> fact.matches("(" + names + ")=.*")));
    }

    private Map<String, String> contradictions(String facts) {
        Map<String, Set<String>> stored = parse(facts);
        Map<String, String> found = new TreeMap<>();
        told.forEach((call, answer) -> {
            if (!stored.getOrDefault(call, Set.of()).containsAll(answer)) {
                found.put(call, "was " + answer + ", is " + stored.get(call));
            }
        });
        failed.stream().filter(stored::containsKey).forEach(call -> found.put(call, "failed, is " + stored.get(call)));
        return found;
    }

    private static Map<String, Set<String>> parse(String facts) {
        Map<String, Set<String>> byCall = new TreeMap<>();
        FACT.matcher(facts).results().forEach(fact -> {
            assertFalse(WRONG.matcher(fact.group(2)).matches(), () -> "a wrong value: " + fact.group());
            byCall.computeIfAbsent(fact.group(1), any -> new TreeSet<>()).add(fact.group(2));
        });
        return byCall;
    }
}
