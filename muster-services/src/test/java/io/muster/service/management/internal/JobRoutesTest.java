package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.job.JobOptions;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class JobRoutesTest {
    private static final String TOKEN = "m".repeat(32);

    @AutoClose
    private final ServiceCluster cluster = new ServiceCluster(
            1,
            Map.of("muster.management.monitor-token", TOKEN, "muster.shards", "2"),
            services -> {},
            Service.WORKFLOWS);

    private final Map<String, ManagementApi> apis = new HashMap<>();

    static final class Mailer {
        final List<String> sent = new ArrayList<>();

        void send(String to) {
            sent.add(to);
        }
    }

    private String get(String node, String path) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        apis.computeIfAbsent(node, id -> new ManagementApi(cluster.on(id), key -> Optional.empty()))
                .handle(new ApiRequest(
                        "GET",
                        path,
                        "",
                        Map.of("Authorization", "Bearer " + TOKEN)::get,
                        InputStream.nullInputStream(),
                        null,
                        role -> false))
                .body()
                .writeTo(body);
        return body.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aNodeListsTheOpenJobsWhoseCodeItLacks() throws IOException {
        cluster.sim().runFor(Duration.ofSeconds(5));
        Jobs jobs = cluster.on("n1").jobs();
        jobs.register(new Mailer(), "send", JobOptions.DEFAULT);
        jobs.of(Mailer::send).enqueue("k", "ann", StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));

        assertEquals("[]", get("n1", "jobs/missing"));
        assertTrue(get("n2", "jobs/missing").contains("lacks the code of 'job:Mailer.send'"));
        assertEquals(
                "[{\"type\":\"job:Mailer.send\",\"argument\":\"\",\"open\":1,\"completed\":0,\"failed\":0}]",
                get("n2", "jobs"));
    }
}
