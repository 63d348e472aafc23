package io.muster.cdi.extension.model;

import io.muster.release.ContextUse;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;

/**
 * What the beans use of their own node, and no snapshot contains.
 *
 * @param caches for each replicated class, its transient fields that reads fill and writes invalidate
 * @param outsideBuffers for a class with a batch hook, the name of a field of another class that writes fill and the
 *     hook changes
 * @param seeded the replicated classes whose first state may differ between nodes
 * @param contextUses the reads that use or may use the request or the thread of their caller
 * @param startingWork the writes that can start a job, a workflow or a publication
 * @param storingNothing the writes that cannot make the state larger
 */
public record LocalState(
        Map<Class<?>, Set<Field>> caches,
        Map<Class<?>, String> outsideBuffers,
        Set<Class<?>> seeded,
        Map<Method, ContextUse> contextUses,
        Set<Method> startingWork,
        Set<Method> storingNothing) {}
