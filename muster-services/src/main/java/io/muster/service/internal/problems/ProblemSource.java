package io.muster.service.internal.problems;

/** A part of a node that can have problems. */
public interface ProblemSource {
    /** Reports what this node knows without asking another node or a database. */
    void findProblems(Findings findings);
}
