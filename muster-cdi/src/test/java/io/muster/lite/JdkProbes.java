package io.muster.lite;

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.text.DecimalFormatSymbols;
import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes that make only safe calls. Those whose names begin with "warning" differ between two JVMs. */
@ApplicationScoped
// The writes make these mistakes on purpose.
@SuppressWarnings({"JavaUtilDate", "ObjectToString", "ArrayHashCode", "UnnecessaryStringBuilder"})
public class JdkProbes {
    private static final List<String> NAMES =
            IntStream.range(0, 40).mapToObj(i -> "p" + (100 + 7 * i)).toList();
    private static final Set<String> STEPS =
            Set.of("pick", "pack", "bill", "ship", "mail", "rate", "file", "scan", "wrap", "load");
    private static final Map<String, Integer> PRICES =
            Map.of("a", 1, "b", 2, "c", 3, "d", 4, "e", 5, "f", 6, "g", 7, "h", 8);
    private static final List<String> LISTED = new ArrayList<>(STEPS);

    enum Color {
        RED,
        GREEN,
        BLUE,
        CYAN,
        PINK,
        GRAY,
        GOLD,
        TEAL
    }

    record Key(Color color, String name) {}

    static class Plain {
        int count;
    }

    private final Map<Integer, String> byId = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Map<String, Integer> hashed = new HashMap<>();
    private final Map<Color, String> byColor = new HashMap<>();
    private final Map<Color, Plain> boxes = new HashMap<>();
    private final Set<String> linked = new LinkedHashSet<>();
    private Set<String> fixed = Set.copyOf(NAMES);
    private List<String> log = new ArrayList<>();
    private String text = "";
    private int next;

    public JdkProbes() {
        for (Color color : Color.values()) {
            byColor.put(color, color.name());
            boxes.put(color, new Plain());
        }
    }

    /** Returns what each write leaves in a new plain object. */
    static Map<String, String> outcomes() throws IllegalAccessException {
        Map<String, String> outcomes = new TreeMap<>();
        for (Method write : JdkProbes.class.getMethods()) {
            if (write.isAnnotationPresent(Replicated.class)) {
                JdkProbes bean = new JdkProbes();
                try {
                    write.invoke(bean);
                    outcomes.put(
                            write.getName(),
                            List.of(bean.byId, bean.counts, bean.linked, bean.log, bean.text, bean.next)
                                    .toString());
                } catch (InvocationTargetException e) {
                    outcomes.put(write.getName(), e.getCause().toString());
                }
            }
        }
        return outcomes;
    }

    private static Color color(String name) {
        return Color.values()[name.hashCode() % Color.values().length];
    }

    private static List<String> listOf(Set<String> names) {
        return names.stream().map(String::strip).toList();
    }

    private static boolean anyLong() {
        for (String step : STEPS) {
            if (step.length() > 3) {
                return true;
            }
        }
        return false;
    }

    @Replicated
    public void warningSetLoop() {
        for (String step : STEPS) {
            log.add(step);
        }
    }

    @Replicated
    public void warningSetNumbering() {
        for (String step : STEPS) {
            byId.put(byId.size() + 1, step);
        }
    }

    @Replicated
    public void warningSetCounter() {
        for (String step : STEPS) {
            counts.put(step, next++);
        }
    }

    @Replicated
    public void warningSetLambdaCounter() {
        STEPS.forEach(step -> counts.put(step, next++));
    }

    @Replicated
    public void warningSetForEach() {
        STEPS.forEach(log::add);
    }

    @Replicated
    public void warningSetAddAll() {
        log.addAll(STEPS);
    }

    @Replicated
    public void warningSetCopy() {
        log = new ArrayList<>(STEPS);
    }

    @Replicated
    public void warningSetIntoLinked() {
        linked.addAll(STEPS);
    }

    @Replicated
    public void warningSetFirst() {
        text = STEPS.iterator().next();
    }

    @Replicated
    public void warningSetFindFirst() {
        text = STEPS.stream().filter(step -> step.length() == 4).findFirst().orElseThrow();
    }

    @Replicated
    public void warningSetLast() {
        for (String step : STEPS) {
            text = step;
        }
    }

    @Replicated
    public void warningSetHash() {
        for (String step : STEPS) {
            next = 31 * next + step.charAt(0);
        }
    }

    @Replicated
    public void warningSetBreak() {
        for (String step : STEPS) {
            if (counts.putIfAbsent(step, 1) == null) {
                break;
            }
        }
    }

    @Replicated
    public void warningSetJoin() {
        counts.put(String.join(",", STEPS), 1);
    }

    @Replicated
    public void warningSetJoining() {
        text = STEPS.stream().collect(Collectors.joining());
    }

    @Replicated
    public void warningSetText() {
        text = "one of " + STEPS;
    }

    @Replicated
    public void warningSetFormat() {
        text = String.format(Locale.ROOT, "%s", STEPS);
    }

    @Replicated
    public void warningSetException() {
        throw new IllegalArgumentException("use one of " + STEPS);
    }

    @Replicated
    public void warningSetTies() {
        log = STEPS.stream().sorted(Comparator.comparingInt(String::length)).toList();
    }

    @Replicated
    public void warningSetThroughHelper() {
        log = listOf(STEPS);
    }

    @Replicated
    public void warningConstantFromSet() {
        log.addAll(LISTED);
    }

    @Replicated
    public void warningMapKeys() {
        log.addAll(PRICES.keySet());
    }

    @Replicated
    public void warningMapEntries() {
        for (Map.Entry<String, Integer> each : PRICES.entrySet()) {
            text += each.getKey();
        }
    }

    @Replicated
    public void warningMapForEach() {
        PRICES.forEach((name, price) -> log.add(name));
    }

    @Replicated
    public void warningCopyOf() {
        log = List.copyOf(Set.copyOf(NAMES));
    }

    @Replicated
    public void warningUnmodifiableSet() {
        log.addAll(NAMES.stream().collect(Collectors.toUnmodifiableSet()));
    }

    @Replicated
    public void warningStateSet() {
        log.addAll(fixed);
    }

    @Replicated
    public void warningEnumKeys() {
        log.addAll(byColor.values());
    }

    @Replicated
    public void warningEnumFirst() {
        text = byColor.values().stream().findFirst().orElseThrow();
    }

    @Replicated
    public void warningEnumLocal() {
        Set<Color> all = new HashSet<>();
        for (Color each : Color.values()) {
            all.add(each);
        }
        text = all.toString();
    }

    @Replicated
    public void warningEnumCopied() {
        text = new HashSet<>(Arrays.asList(Color.values())).toString();
    }

    @Replicated
    public void warningEnumGrouped() {
        NAMES.stream().collect(Collectors.groupingBy(JdkProbes::color)).forEach((color, names) -> log.addAll(names));
    }

    @Replicated
    public void warningEnumToSet() {
        text = NAMES.stream().map(JdkProbes::color).collect(Collectors.toSet()).toString();
    }

    @Replicated
    public void warningRecordKeys() {
        Map<Key, String> all = new HashMap<>();
        NAMES.forEach(name -> all.put(new Key(color(name), name), name));
        log.addAll(all.values());
    }

    @Replicated
    public void warningPlainHash() {
        next = new Plain().hashCode();
    }

    @Replicated
    public void warningRecordHash() {
        next = new Key(Color.RED, "a").hashCode();
    }

    @Replicated
    public void warningObjectsHash() {
        next = Objects.hash("a", Color.RED);
    }

    @Replicated
    public void warningListHash() {
        next = List.of(Color.RED).hashCode();
    }

    @Replicated
    public void warningArrayHash() {
        next = Objects.hashCode(NAMES.toArray());
    }

    @Replicated
    public void warningPlainText() {
        text = "" + new Plain();
    }

    @Replicated
    public void warningPlainAppended() {
        text = new StringBuilder().append(new Plain()).toString();
    }

    @Replicated
    public void warningPlainFormatted() {
        text = String.format(Locale.ROOT, "%s", new Plain());
    }

    @Replicated
    public void warningDateFormat() {
        text = new SimpleDateFormat("HH", Locale.ROOT).format(new Date(0));
    }

    @Replicated
    public void warningDateText() {
        text = "at " + new Date(0);
    }

    @Replicated
    public void warningCalendar() {
        next = (int) new GregorianCalendar(2020, 1, 1).getTimeInMillis();
    }

    @Replicated
    public void warningCalendarSet() {
        Calendar day = Calendar.getInstance();
        day.setTimeInMillis(0);
        next = day.get(Calendar.HOUR_OF_DAY);
    }

    @Replicated
    public void warningTimeConversion() {
        text = String.format(Locale.ROOT, "%tH", 0L);
    }

    @Replicated
    public void warningDisplayName() {
        text = Locale.FRANCE.getDisplayCountry();
    }

    @Replicated
    public void warningSymbols() {
        text = "" + new DecimalFormatSymbols().getDecimalSeparator();
    }

    @Replicated
    public void sum() {
        int sum = 0;
        for (String step : STEPS) {
            sum += step.length();
        }
        next = sum;
    }

    @Replicated
    public void sumInField() {
        for (int price : PRICES.values()) {
            next += price * 2;
        }
    }

    @Replicated
    public void sumOfDecimals() {
        BigDecimal sum = BigDecimal.ZERO;
        for (int price : PRICES.values()) {
            sum = sum.add(BigDecimal.valueOf(price));
        }
        text = sum.toString();
    }

    @Replicated
    public void streamSum() {
        next = PRICES.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Replicated
    public void reduced() {
        next = PRICES.values().stream().reduce(0, Integer::sum);
    }

    @Replicated
    public void maximum() {
        for (int price : PRICES.values()) {
            next = Math.max(next, price);
        }
    }

    @Replicated
    public void counted() {
        for (String step : STEPS) {
            if (step.startsWith("p")) {
                next++;
            }
        }
    }

    @Replicated
    public void countedByLambda() {
        STEPS.forEach(step -> next++);
    }

    @Replicated
    public void lookups() {
        if (STEPS.contains("pick")) {
            next = PRICES.get("a") + STEPS.size();
        }
    }

    @Replicated
    public void matches() {
        text = "" + STEPS.stream().anyMatch(String::isEmpty) + anyLong();
    }

    @Replicated
    public void sorted() {
        log = STEPS.stream().sorted().toList();
    }

    @Replicated
    public void sortedInPlace() {
        List<String> all = new ArrayList<>(STEPS);
        Collections.sort(all);
        log.addAll(all);
    }

    @Replicated
    public void sortedAfterLoop() {
        List<String> all = new ArrayList<>();
        for (String step : STEPS) {
            all.add(step);
        }
        all.sort(null);
        log = all;
    }

    @Replicated
    public void treeSet() {
        text = "one of " + new TreeSet<>(STEPS);
    }

    @Replicated
    public void keyed() {
        for (String step : STEPS) {
            counts.put(step, step.length());
        }
    }

    @Replicated
    public void keyedByLambda() {
        PRICES.forEach((name, price) -> counts.merge(name, price, Integer::sum));
    }

    @Replicated
    public void keyedLocally() {
        Map<String, Key> all = new TreeMap<>();
        for (String step : STEPS) {
            all.put(step, new Key(Color.RED, step));
        }
        text = all.toString();
    }

    @Replicated
    public void putAll() {
        counts.putAll(PRICES);
    }

    @Replicated
    public void removed() {
        log.addAll(NAMES);
        log.removeAll(STEPS);
        for (String step : STEPS) {
            counts.remove(step);
        }
    }

    @Replicated
    public void collected() {
        counts.putAll(STEPS.stream().collect(Collectors.toMap(step -> step, String::length)));
    }

    @Replicated
    public void storedSet() {
        fixed = Set.copyOf(NAMES);
    }

    @Replicated
    public void single() {
        log.addAll(Set.of("a"));
    }

    @Replicated
    public void stringKeys() {
        NAMES.forEach(name -> hashed.put(name, 1));
        log.addAll(hashed.keySet());
    }

    @Replicated
    public void enumLookup() {
        byColor.put(Color.RED, "r");
        text = byColor.get(Color.RED) + byColor.size();
    }

    @Replicated
    public void enumMap() {
        Map<Color, String> all = new EnumMap<>(byColor);
        log.addAll(all.values());
    }

    @Replicated
    public void elements() {
        for (Plain each : boxes.values()) {
            each.count += 2;
            next += each.count > 0 ? 1 : 0;
        }
    }

    @Replicated
    public void valueHash() {
        next = Objects.hash("a", Color.RED.name()) + NAMES.hashCode() + Arrays.hashCode(new int[] {1});
    }

    @Replicated
    public void valueText() {
        text = Color.RED + " " + new Key(Color.RED, "a") + Arrays.toString(new int[] {1});
    }

    @Replicated
    public void zonedFormat() {
        SimpleDateFormat format = new SimpleDateFormat("HH", Locale.ROOT);
        format.setTimeZone(TimeZone.getTimeZone("UTC"));
        text = format.format(new Date(0));
    }
}
