package io.muster.cdi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricNameTest {

    @Test
    void labelsBecomeTags() {
        MetricName name = MetricName.of("muster_read_total{consistency=\"local\",group=\"default\"}");
        assertEquals("muster_read_total", name.name());
        assertEquals(
                List.of("consistency=local", "group=default"),
                name.labels().entrySet().stream().map(Object::toString).toList());
    }

    @Test
    void nameWithoutLabelsStaysAsItIs() {
        assertEquals(new MetricName("muster_ready", Map.of()), MetricName.of("muster_ready"));
    }
}
