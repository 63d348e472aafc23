package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.workflow.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** What the code of one replay tells its callers: published values, and the answers to requests. */
final class RunMessages {
    private final Payloads payloads;
    private final Steps steps;
    private final Consumer<Runnable> engine;
    private final Map<String, Integer> publishedSizes = new HashMap<>();
    private final Set<String> secrets;

    /** Creates the messages of a replay. Each call on {@code steps} must be made through {@code engine}. */
    RunMessages(Payloads payloads, Steps steps, Consumer<Runnable> engine, Set<String> secrets) {
        this.secrets = secrets;
        this.payloads = payloads;
        this.steps = steps;
        this.engine = engine;
    }

    void publish(String name, Object value) {
        String what = "the published value '" + Names.check("published value", name) + "'";
        Bytes encoded = encode(what, value);
        Map<String, Integer> next = new HashMap<>(publishedSizes);
        next.put(name, encoded.size());
        if (next.size() > Steps.PUBLISHED_MAX
                || next.values().stream().mapToLong(size -> size).sum() > Payloads.BYTES_MAX) {
            throw Refusals.invalid(what + " exceeds the " + Steps.PUBLISHED_MAX + " names or " + Payloads.BYTES_MAX
                    + " bytes that an execution can publish: use fewer and smaller values");
        }
        publishedSizes.put(name, encoded.size());
        engine.accept(() -> steps.publish(name, encoded));
    }

    private Bytes encode(String what, Object value) {
        Bytes encoded = payloads.typed(what, Objects.requireNonNull(value, what));
        secrets.addAll(payloads.secrets(value, encoded));
        return encoded;
    }

    /** Decodes a signal or a request. */
    <T> Request<T> received(String name, Class<T> type, Bytes bytes) {
        payloads.requireWhole(name, type, bytes);
        T value = payloads.typed("signal '" + name + "'", type, bytes);
        secrets.addAll(payloads.secrets(value, bytes));
        String id = Payloads.Signal.of(bytes).request();
        return new Request<>() {
            @Override
            public T value() {
                return value;
            }

            @Override
            public void answer(Object answer) {
                String what = "the answer to '" + name + "'";
                send(new WorkflowEngine.Answer(encode(what, answer), null));
            }

            @Override
            public void refuse(String reason) {
                send(new WorkflowEngine.Answer(Bytes.EMPTY, Names.shown(reason, Fault.TEXT_MAX)));
            }

            private void send(WorkflowEngine.Answer answer) {
                engine.accept(() -> {
                    if (id != null) {
                        steps.answer(id, answer);
                    }
                });
            }
        };
    }
}
