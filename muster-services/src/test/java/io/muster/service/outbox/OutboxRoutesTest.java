package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.json.Json;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.management.internal.ManagementApi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OutboxRoutesTest extends OutboxFixture {
    private ManagementApi api;

    private String send(int status, String method, String path, String query) throws IOException {
        Map<String, String> headers = Map.of("Muster-Request", "1");
        ApiResponse response = api.handle(new ApiRequest(
                method, path, query, headers::get, InputStream.nullInputStream(), "ada", "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        assertEquals(status, response.status(), () -> out.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void anOperatorListsRetriesAndDropsDeadLetters() throws Exception {
        open();
        api = new ManagementApi(services(), key -> Optional.empty());
        ConnectionOutbox writer = writer();
        writer.signal(workflow("a"), "item", "secret");
        writer.signal(workflow("a"), "item", "end");
        writer.commit();
        pass(1);
        String shown = send(200, "GET", "outbox/dead-letters", "");
        OutboxDeadLetter letter = Json.as(((List<?>) Json.parse(shown)).getFirst(), OutboxDeadLetter.class);
        assertEquals(dead(), List.of(letter));
        assertFalse(shown.contains("secret"), shown);

        send(200, "POST", "outbox/drop", "id=" + letter.id());
        send(404, "POST", "outbox/retry", "id=" + letter.id());
        pass(1);
        services().workflows().start(Collect.class, "a", "a");
        send(200, "POST", "outbox/retry", "id=" + dead().getFirst().id());
        pass(1);

        assertEquals(Optional.of("a"), workflow("a").poll());
        send(400, "GET", "outbox/dead-letters", "limit=0");
    }
}
