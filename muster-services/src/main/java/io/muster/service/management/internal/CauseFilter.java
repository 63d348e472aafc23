package io.muster.service.management.internal;

import io.muster.service.Services;
import io.muster.service.internal.problems.Causes;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.internal.SearchPages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Filters failures by the parameter {@code cause}. Causes are not indexed, so a request scans a bounded number of
 * pages.
 */
record CauseFilter(String cause) {
    private static final int SEARCH_PAGES = 5;
    private static final int LETTER_PAGES = 10;
    private static final int LETTER_PAGE = 1000;

    static CauseFilter of(Arguments in) {
        return new CauseFilter(in.text("cause"));
    }

    /**
     * Returns whether an execution has the wanted cause. The failure text is compared first, which saves most reads of
     * the stored root exception.
     */
    boolean accepts(Services services, WorkflowInfo info) {
        return cause.isEmpty()
                || (!info.failure().isEmpty()
                        && cause.startsWith(Causes.of(info.failure(), ""))
                        && services.unwrap(WorkflowModule.class).causeOf(info).equals(cause));
    }

    private boolean accepts(String failure) {
        return cause.isEmpty() || Causes.of(failure).equals(cause);
    }

    /** Returns a page of the executions that have the cause. It may be short or empty although more follow. */
    WorkflowPage search(Services services, Function<WorkflowSearch, WorkflowPage> source, WorkflowSearch search) {
        if (cause.isEmpty()) {
            return source.apply(search);
        }
        List<WorkflowInfo> found = new ArrayList<>();
        String cursor = search.cursor();
        int pages = 0;
        do {
            WorkflowPage page = source.apply(search.withCursor(cursor));
            page.executions().stream().filter(info -> accepts(services, info)).forEach(found::add);
            cursor = page.cursor();
        } while (found.size() < search.limit() && !cursor.isEmpty() && ++pages < SEARCH_PAGES);
        return found.size() > search.limit()
                ? SearchPages.first(found.stream(), search.limit(), true)
                : new WorkflowPage(found, cursor);
    }

    /** Returns a page of the dead letters that have the cause, as {@code after} and {@code limit} select it. */
    <T> List<T> letters(
            Arguments in,
            BiFunction<String, Integer, List<T>> list,
            Function<T, String> id,
            Function<T, String> failure) {
        int limit = in.number("limit", 100);
        List<T> page = list.apply(in.text("after"), limit);
        List<T> found = new ArrayList<>();
        for (int pages = 0; ; pages++) {
            page.stream()
                    .filter(letter -> accepts(failure.apply(letter)))
                    .limit(limit - found.size())
                    .forEach(found::add);
            if (found.size() == limit || page.size() < (pages == 0 ? limit : LETTER_PAGE)) {
                return found;
            } else if (pages == LETTER_PAGES) {
                in.continuation = id.apply(page.getLast());
                return found;
            }
            page = list.apply(id.apply(page.getLast()), LETTER_PAGE);
        }
    }
}
