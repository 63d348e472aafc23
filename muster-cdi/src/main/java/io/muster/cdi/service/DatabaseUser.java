package io.muster.cdi.service;

import org.jspecify.annotations.Nullable;

/**
 * A method or an injection point that needs the application's data source.
 *
 * @param need the start of the error message for a missing data source, such as {@code MUSTER-1674 Ledger.book: has sql
 *     = true}
 * @param transactional whether it also needs JTA
 * @param activities the class of the method, if it is an activity in a test and a test double may stand in for it
 * @param joining the place and the reason why the data source must join JTA transactions, or null
 */
record DatabaseUser(
        String need,
        boolean transactional,
        @Nullable Class<?> activities,
        @Nullable String joining) {}
