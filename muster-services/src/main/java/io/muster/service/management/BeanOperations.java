package io.muster.service.management;

import io.muster.Outcome;
import io.muster.codes.ServiceCodes;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data of replicated beans through the management API, with {@link io.muster.Sensitive} values masked. A
 * state machine whose fields Muster saves counts as a bean. Each call needs the role {@code muster-admin}, and throws
 * {@link ManagementException} if it fails. This class is immutable.
 *
 * @see ManagementClient#beanOperations
 */
public final class BeanOperations {
    private static final Pattern HEAD = Pattern.compile("\"entries\":(\\d{1,18})}}\n");
    private static final String END = "{\"end\":";
    private static final int CHUNK_BYTES = 64 << 10;

    private final Endpoints endpoints;
    private final @Nullable String group;
    private final boolean local;

    /**
     * A bean.
     *
     * @param name its name
     * @param group the group that holds it
     * @param fields the fields that Muster saves
     */
    public record BeanInfo(String name, String group, List<FieldInfo> fields) {
        /** Creates a description with an unmodifiable copy of {@code fields}. */
        public BeanInfo {
            fields = List.copyOf(fields);
        }
    }

    /**
     * A field of a bean.
     *
     * @param name its name
     * @param type its declared type, without packages
     * @param size its number of elements; -1 if it is sensitive, null, or no map, collection or array
     * @param sensitive whether its whole value is masked
     */
    public record FieldInfo(String name, String type, int size, boolean sensitive) {}

    /**
     * An entry of a field. Large values are cut.
     *
     * @param key as JSON: the key of a map, the element of a set, or a position; {@code null} if the field has no size
     * @param value the value as JSON
     */
    public record Entry(String key, String value) {}

    /**
     * Consecutive entries of a field.
     *
     * @param appliedIndex the last log entry that the page includes
     * @param size as in {@link FieldInfo}
     * @param next the offset of the next page, or 0 if this is the last
     * @param entries the entries, in the field's order of iteration
     */
    public record Page(long appliedIndex, int size, int next, List<Entry> entries) {
        /** Creates a page with an unmodifiable copy of {@code entries}. */
        public Page {
            entries = List.copyOf(entries);
        }
    }

    BeanOperations(Endpoints endpoints, @Nullable String group, boolean local) {
        this.endpoints = endpoints;
        this.group = group;
        this.local = local;
    }

    /** {@return these operations for the beans of one group} Use it if several groups have a bean of the same name. */
    public BeanOperations inGroup(String name) {
        return new BeanOperations(endpoints, name, local);
    }

    /** {@return these operations on the answering node's replica as it is, which needs no quorum but may be stale} */
    public BeanOperations local() {
        return new BeanOperations(endpoints, group, true);
    }

    /** {@return the beans with their fields} */
    public List<BeanInfo> list() {
        return endpoints.list(BeanInfo.class, Operation.BEANS.with(group, local));
    }

    /**
     * Returns a page of a field. Writes between two calls can shift the entries; an {@link #export} is consistent.
     *
     * @param bean the name of the bean
     * @param field the name of the field
     * @param offset 0, or {@link Page#next} of the previous page
     * @param limit the maximum number of entries, 1 to 1,000
     * @return the page, which also ends after about 1 MiB
     */
    public Page page(String bean, String field, int offset, int limit) {
        return page(endpoints.value(Map.class, Operation.BEANS_ENTRIES.with(bean, field, offset, limit, group, local)));
    }

    /**
     * Looks up a key of a map, an element of a set, or a position in any other collection or array.
     *
     * @param bean the name of the bean
     * @param field the name of the field
     * @param key the plain text of a string, number, enum or time, and JSON for any other type
     * @return the entry, or nothing if the key is absent
     */
    public Optional<Entry> find(String bean, String field, String key) {
        Map<?, ?> found = endpoints.value(Map.class, Operation.BEANS_ENTRY.with(bean, field, key, group, local));
        return page(found).entries().stream().findFirst();
    }

    private static Page page(Map<?, ?> page) {
        List<?> entries = Json.as(page.get("entries"), List.class);
        return new Page(
                number(page, "appliedIndex"),
                (int) number(page, "size"),
                (int) number(page, "next"),
                entries.stream()
                        .map(entry -> (Map<?, ?>) entry)
                        .map(entry -> new Entry(Json.write(entry.get("key")), Json.write(entry.get("value"))))
                        .toList());
    }

    private static long number(Map<?, ?> object, String name) {
        return Long.parseLong(String.valueOf(object.get(name)));
    }

    /**
     * Streams a bean from one consistent moment, in the JSON Lines of {@code muster export}.
     *
     * @param bean the name of the bean
     * @param out receives the lines in UTF-8; it is not closed
     * @param progress receives the share that has arrived, from 0 to 1
     * @throws IOException if {@code out} fails
     * @throws ManagementException also if the download breaks off, in which case {@code out} has only a part
     */
    public void export(String bean, OutputStream out, DoubleConsumer progress) throws IOException {
        try (InputStream in = endpoints.open(Operation.EXPORT.with(false, local, bean, group))) {
            byte[] chunk = new byte[CHUNK_BYTES];
            int count = read(in, chunk, bean);
            Matcher head = HEAD.matcher(new String(chunk, 0, count, StandardCharsets.UTF_8));
            if (!head.find()) {
                throw incomplete(bean, "the response is no export");
            }
            long total = Long.parseLong(head.group(1)) + 2;
            long lines = 0;
            StringBuilder last = new StringBuilder();
            for (; count > 0; count = read(in, chunk, bean)) {
                out.write(chunk, 0, count);
                for (int i = 0; i < count; i++) {
                    if (lines == total - 1 && last.length() < END.length()) {
                        last.append((char) chunk[i]);
                    }
                    lines += chunk[i] == '\n' ? 1 : 0;
                }
                progress.accept(Math.min(1, (double) lines / total));
            }
            // An export that fails ends with an error in place of its last line.
            if (lines != total || !END.contentEquals(last)) {
                throw incomplete(bean, lines + " of " + total + " lines have arrived");
            }
        }
    }

    private static int read(InputStream in, byte[] chunk, String bean) {
        try {
            return in.readNBytes(chunk, 0, chunk.length);
        } catch (IOException e) {
            throw incomplete(bean, e.toString());
        }
    }

    private static ManagementException incomplete(String bean, String why) {
        return new ManagementException(
                0,
                Outcome.DEFINITE,
                ServiceCodes.NO_RESPONSE + " the export of " + bean + " is incomplete: " + why + "; repeat it");
    }
}
