package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.builds.StoredName.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BuildNamesTest {
    private static StoredName name(Kind kind, String scope, String name, String where) {
        return new StoredName(
                kind, scope, name, name.equals(where), new StoredName.Source(where, where.hashCode(), where));
    }

    private static StoredName consumer(String topic, String where) {
        return name(Kind.CONSUMER, topic, where, where);
    }

    private static BuildNames build(StoredName... names) {
        return new BuildNames(List.of(names), List.of(), List.of());
    }

    private static List<String> renames(BuildNames before, BuildNames after) {
        return after.renamesSince(before).stream()
                .map(each -> each.from().name() + ">" + each.to().name())
                .toList();
    }

    @Test
    void eachMethodOfARenamedClassGetsItsOwnFormerName() {
        assertEquals(
                List.of("A.x>B.x", "A.y>B.y"),
                renames(
                        build(consumer("t", "A.x"), consumer("t", "A.y")),
                        build(consumer("t", "B.y"), consumer("t", "B.x"))));
    }

    @Test
    void settingOrRemovingANameIsARenameButChangingOneIsDeliberate() {
        BuildNames named = build(name(Kind.CONSUMER, "t", "one", "A.x"));
        assertEquals(List.of("A.x>one"), renames(build(consumer("t", "A.x")), named));
        assertEquals(List.of("one>A.x"), renames(named, build(consumer("t", "A.x"))));
        assertEquals(List.of(), renames(named, build(name(Kind.CONSUMER, "t", "two", "A.x"))));
    }

    @Test
    void changingTheExplicitNameOfAnEntityIsARename() {
        assertEquals(
                List.of("one>two"),
                renames(build(name(Kind.ENTITY, "", "one", "A")), build(name(Kind.ENTITY, "", "two", "A"))));
    }

    @Test
    void configurationMayExchangeTheTopicsOfConsumers() {
        assertEquals(
                List.of(),
                renames(
                        build(consumer("s", "A.x"), consumer("t", "B.x")),
                        build(consumer("t", "A.x"), consumer("s", "B.x"))));
    }

    @Test
    void randomDeploymentsStopExactlyAtUndeclaredReplacements() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<BuildNames> deployed = new ArrayList<>(List.of(build(consumer("t0", "A.x"), consumer("t1", "A.y"))));
            BuildNames recorded = deployed.getFirst();
            for (int step = 0; step < 30; step++) {
                BuildNames next = deployed.get(random.nextInt(deployed.size()));
                boolean stops = false;
                if (random.nextInt(4) > 0) {
                    List<StoredName> names = new ArrayList<>(recorded.declared());
                    StoredName old = names.remove(random.nextInt(names.size()));
                    StoredName added = name(
                            random.nextBoolean() ? Kind.CONSUMER : Kind.JOB,
                            "t" + random.nextInt(2),
                            "B.m" + step,
                            "B.m" + step);
                    names.add(added);
                    boolean declared = random.nextBoolean();
                    next = new BuildNames(names, declared ? List.of(old.name()) : List.of(), List.of());
                    stops = !declared
                            && old.kind() == added.kind()
                            && old.scope().equals(added.scope());
                }
                assertEquals(stops, !renames(recorded, next).isEmpty(), "seed " + seed + ", step " + step);
                if (!stops) {
                    deployed.add(next);
                    recorded = next.after(recorded);
                }
            }
        }
    }
}
