package io.muster.cdi.extension.model;

import io.muster.cdi.extension.model.BeanMethod.Invoker;

/**
 * The {@code @ApplyBatch} method of a bean.
 *
 * @param where bean and method, for messages
 * @param invoker invokes the method
 * @param takesRange whether it takes the first index, the last index and the term
 */
public record BatchHook(String where, Invoker invoker, boolean takesRange) {}
