package io.muster.cdi.extension.model;

import io.muster.cdi.extension.model.BeanMethod.Invoker;

/**
 * A {@code @Migrate} method of a bean.
 *
 * @param where bean and method, for messages
 * @param takesContext whether its only parameter is the context
 */
public record Migration(int number, String where, Invoker invoker, boolean takesContext) {}
