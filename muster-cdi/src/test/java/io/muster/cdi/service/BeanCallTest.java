package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Sensitive;
import io.muster.cdi.Container;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BeanCallTest {
    @AutoClose
    private Container container = Container.with(
            Map.of("muster.management.allow-writes", "true", "muster.management.allow-unmasked", "true"),
            Stock.class,
            Prices.class);

    private record Answer(int status, String body) {
        void is(int expected, String part) {
            assertTrue(status == expected && body.contains(part), this::toString);
        }
    }

    static class Item {
        int count;
    }

    record Price(long cents) {}

    @ApplicationScoped
    @Replicated
    static class Stock {
        private final Map<String, Item> items = new TreeMap<>();

        @Sensitive
        String pin = "";

        @Write
        public int receive(String sku, int quantity) {
            if (quantity < 0) {
                throw new IllegalArgumentException("negative");
            }
            Item item = items.computeIfAbsent(sku, first -> new Item());
            item.count += quantity;
            return item.count;
        }

        @Write
        public int receive(String sku) {
            return receive(sku, 1);
        }

        @Write
        public void lock(@Sensitive String code, ApplyContext context) {
            pin = code;
        }

        @Read
        public int size() {
            return items.size();
        }
    }

    @ApplicationScoped
    static class Prices {
        @Inject
        @Named("prices")
        ReplicatedMap<String, Price> all;
    }

    private Answer post(String target, String body) {
        String[] parts = (target + "?").split("\\?", -1);
        ApiResponse response = container
                .get(ServiceRuntime.class)
                .management()
                .handle(new ApiRequest(
                        "POST",
                        parts[0],
                        parts[1],
                        Map.of("Muster-Request", "1")::get,
                        new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)),
                        "ada",
                        "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertDoesNotThrow(() -> response.body().writeTo(out));
        return new Answer(response.status(), out.toString(StandardCharsets.UTF_8));
    }

    private Answer call(String method, String key, String arguments) {
        return post(
                "beans/call?bean=Stock&method=" + method + "&idempotencyKey=" + key, "{\"input\":" + arguments + "}");
    }

    @Test
    void aWriteRunsOnceForEachKey() {
        call("receive", "a", "[\"A1\", 5]").is(200, "\"result\":5");
        call("receive", "a", "[\"A1\", 5]").is(200, "\"result\":5");
        assertNotEquals(200, call("receive", "a", "[\"A1\", 6]").status());
        call("receive", "b", "[\"A1\"]").is(200, "\"result\":6");
        call("receive", "c", "[\"A1\", -1]").is(200, "IllegalArgumentException: negative");
        post(
                        "beans/call?bean=Stock&method=receive(String,int)&idempotencyKey=d",
                        "{\"lines\":{\"1\":{\"key\":\"A1\",\"value\":4},\"2\":[\"B\",-1]}}")
                .is(200, "line 2: receive threw");
        post("export", "").is(200, "\"field\":\"items\",\"key\":\"A1\",\"value\":{\"count\":10}}");
    }

    @Test
    void wrongArgumentsNameTheParameterAndChangeNothing() {
        for (String wrong :
                List.of("[\"A1\",\"x\"]", "[\"A1\",null]", "[\"A1\",1.5]", "[\"A1\",3000000000]", "[\"A1\"]", "5")) {
            call("receive(String,int)", "a", wrong).is(400, "quantity");
        }
        call("size", "a", "[]").is(400, "receive(String,int)");
        call("lock", "a", "[\"***\"]").is(400, "code is the mask");
        assertEquals(0, container.get(Stock.class).size());
    }

    @Test
    void aSensitiveFieldIsOnlyInAnUnmaskedExport() {
        call("lock", "a", "[\"s3cret\"]").is(200, "\"done\":1");
        post("export", "").is(200, "\"field\":\"pin\",\"value\":\"***\"");
        post("export?unmasked", "").is(200, "\"field\":\"pin\",\"value\":\"s3cret\"}");
    }

    @Test
    void anInjectedMapIsKnownBeforeItsFirstUse() {
        post("collections/put?name=prices&idempotencyKey=a", "{\"input\":{\"key\":\"A1\",\"value\":{\"cents\":3}}}")
                .is(200, "\"done\":1");
    }

    @Replicated
    static class Shelf {
        final List<String> books = new ArrayList<>(List.of("atlas"));

        @Write
        public void take(String title) {
            throw new IllegalStateException("only " + books);
        }

        @Write
        public void unlock(@Sensitive String code) {
            throw new IllegalStateException(code);
        }
    }

    private void restartMasked(Class<?>... beans) {
        container.close();
        container = Container.with(Map.of("muster.management.allow-writes", "true"), beans);
    }

    @Test
    void anExceptionShowsItsMessageOnlyIfNothingIsSensitive() {
        String take = "beans/call?bean=Shelf&method=take&idempotencyKey=take";
        String input = "{\"input\":[\"x\"]}";
        String hidden = "IllegalStateException; its message may be sensitive";
        restartMasked(Shelf.class, Prices.class);
        post(take, input).is(200, "only [atlas]");
        post(take.replace("take", "unlock"), input).is(200, hidden);
        post("export", "").is(200, "\"positional\":true,\"key\":0,\"value\":\"atlas\"");
        restartMasked(Shelf.class, Stock.class, Prices.class);
        post(take, input).is(200, hidden);
    }
}
