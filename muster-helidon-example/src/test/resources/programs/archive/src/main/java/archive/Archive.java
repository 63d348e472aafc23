package archive;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.Map;
import java.util.TreeMap;

/** Keeps large documents and a counter, which a process can be told to get wrong once. */
@Replicated
public class Archive {
    private final Map<Integer, String> documents = new TreeMap<>();
    private long count;

    @Write
    public void fill(int first, int number, int bytes) {
        for (int id = first; id < first + number; id++) {
            documents.put(id, String.valueOf((char) ('a' + id % 26)).repeat(bytes));
        }
    }

    @Write
    @DeterminismReviewed("MUSTER-1138: it is meant to differ")
    public long count() {
        return count += System.clearProperty("archive.miscount") == null ? 1 : 1000;
    }

    public String totals() {
        return count + " "
                + documents.values().stream().mapToLong(String::length).sum();
    }
}
