package io.muster.service.workflow;

import java.util.List;

/**
 * A page of executions, in the order of its query or search. Executions may change between two pages.
 *
 * @param executions the executions
 * @param cursor URL-safe text that selects the next page; empty on the last page
 */
public record WorkflowPage(List<WorkflowInfo> executions, String cursor) {
    /** Copies the list. */
    public WorkflowPage {
        executions = List.copyOf(executions);
    }
}
