package io.muster.service.entity.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.entity.internal.NestedRequest.Standing;
import io.muster.service.entity.internal.NestedRequest.Wait;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.sharding.internal.ShardId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CycleSearchTest {
    private final Map<String, Standing> standings = new HashMap<>();

    private static Wait waitOf(String entity) {
        Address address = new Address("t", entity);
        return new Wait(entity, address, new NestedRequest.Call(new ShardId("default", 0), address, entity, true));
    }

    private void holdUp(String entity, String... behind) {
        standings.put(
                entity,
                new Standing(Stream.of(behind).map(CycleSearchTest::waitOf).toList(), true));
    }

    private List<String> failing() {
        return standings.keySet().stream()
                .filter(entity -> CycleSearch.find(waitOf(entity), call -> standings.get(call.id()))
                        .isPresent())
                .toList();
    }

    @Test
    void onlyTheFirstWaitOfACycleFails() {
        holdUp("a", "c");
        holdUp("b", "c");
        holdUp("c", "d");
        holdUp("d", "b");
        assertEquals(List.of("b"), failing());
    }

    @Test
    void aCycleThatTheEndOfAnotherCycleResolvesLosesNoCall() {
        holdUp("a", "b");
        holdUp("b", "a", "c");
        holdUp("c", "d");
        holdUp("d", "c");
        assertEquals(List.of("c"), failing());
    }

    @Test
    void aWaitThatEndsDuringTheSearchFormsNoCycle() {
        holdUp("a", "b");
        holdUp("b", "a");
        assertEquals(Optional.empty(), CycleSearch.find(waitOf("a"), call -> standings.put(call.id(), Standing.FREE)));
    }
}
