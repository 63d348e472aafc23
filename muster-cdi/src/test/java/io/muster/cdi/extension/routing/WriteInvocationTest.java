package io.muster.cdi.extension.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.AlreadyAppliedException;
import io.muster.CommandId;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.cdi.CallOptions;
import io.muster.options.OptionScope;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WriteInvocationTest {
    private final Group group = (Group) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Group.class}, (proxy, method, none) -> new CommandId(1, 1));

    private WriteInvocation send() {
        WriteInvocation write = new WriteInvocation(OptionScope.current(), "Bulk.commit()", Duration.ofSeconds(1));
        assertEquals(
                "k",
                write.options(() -> fail("no id is exchanged"), group, true).idempotencyKey());
        return write;
    }

    @Test
    void aReceiptCountsAsTheResultOfTheBlocksWrite() {
        CallOptions.key("k").run(() -> {
            var timeout = send().failed(new CommandTimeoutException("planned", null));
            assertEquals(
                    AlreadyAppliedException.CODE,
                    send().failed(new AlreadyAppliedException(
                                    timeout.commandId().orElse(null)))
                            .code());
            assertThrows(IllegalStateException.class, this::send);
        });
    }
}
