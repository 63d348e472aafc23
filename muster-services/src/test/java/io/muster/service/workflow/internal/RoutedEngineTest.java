package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutedEngineTest {
    private final List<String> calls = new ArrayList<>();

    private WorkflowEngine engine(String name) {
        return (WorkflowEngine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {WorkflowEngine.class}, (proxy, method, arguments) -> {
                    calls.add(name + "." + method.getName());
                    return null;
                });
    }

    @Test
    void theCheckOfOpenWorkReplaysTheBuiltInExecutionsBesideAnExternalEngine() {
        new RoutedEngine(engine("builtIn"), engine("external"), true).replayLocally(null);
        assertEquals(List.of("builtIn.replayLocally"), calls);
    }
}
