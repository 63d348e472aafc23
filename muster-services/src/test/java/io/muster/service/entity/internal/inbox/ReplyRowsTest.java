package io.muster.service.entity.internal.inbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.service.entity.internal.inbox.Replies.Reply;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceLogic;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the rows with the plain table in which earlier versions keep the replies. */
class ReplyRowsTest {
    private static final int BRIEF_MAX = 20;

    private final Tables own = new Tables();
    private final Tables earlier = new Tables();
    private final ReplyRows rows = new ReplyRows();
    private final Table<String, Reply> table = earlier.table("replies", String.class, Reply.class);

    private record Logic(Tables tables) implements ServiceLogic<String, String> {
        @Override
        public String apply(String command, ApplyContext context) {
            return command;
        }
    }

    private static ServiceState<String, String> state(Tables tables) {
        return new ServiceState<>("test", String.class, String.class, new Logic(tables));
    }

    private static void copy(Tables from, Tables to) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        state(from).save(snapshot);
        state(to).load(new ByteArrayInputStream(snapshot.toByteArray()));
    }

    private String firstInTable(boolean brief) {
        return table.rows().entrySet().stream()
                .filter(row -> row.getValue().brief() == brief)
                .min(Map.Entry.<String, Reply>comparingByValue(Comparator.comparingLong(Reply::until))
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse("");
    }

    private void assertSame(String id) {
        assertEquals(table.find(id), rows.find(id));
        assertEquals(table.size(), rows.size());
        assertEquals(state(earlier).digest(), state(own).digest());
        assertEquals(
                table.rows().values().stream()
                        .mapToLong(reply -> 250L + reply.body().size())
                        .sum(),
                rows.weight(4));
        for (boolean brief : new boolean[] {true, false}) {
            ReplyRows.Row first = rows.first(brief);
            assertEquals(firstInTable(brief), first == null ? "" : first.id());
        }
    }

    @Test
    void bothHaveTheSameRowsOrderAndDigestAndLoadEachOthersSnapshots() throws IOException {
        own.add("replies", rows);
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 0; step < 3000; step++) {
            String id = "default.1:" + random.nextInt(step < 1500 ? 60 : 300);
            int choice = random.nextInt(40);
            if (choice == 0) {
                copy(earlier, own);
            } else if (choice == 1) {
                copy(own, earlier);
            } else if (choice < 10) {
                rows.remove(id);
                table.remove(id);
            } else {
                Reply reply = new Reply(
                        Replies.Kind.RETURNED,
                        Bytes.of(new byte[choice * 4]),
                        step / 8 + (choice < 25 ? 0 : choice),
                        choice < 25);
                rows.put(id, reply);
                rows.limitBrief(BRIEF_MAX);
                table.put(id, reply);
                if (table.rows().values().stream().filter(Reply::brief).count() > BRIEF_MAX) {
                    table.remove(firstInTable(true));
                }
            }
            assertSame(id);
        }
    }
}
