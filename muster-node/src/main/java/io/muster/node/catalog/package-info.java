/**
 * Lets the catalog decide on the members and the static groups of the cluster.
 *
 * <ol>
 *   <li>The initial voters write the catalog's first entry. A cluster without a catalog agrees on that entry in one of
 *       its groups ({@code CatalogBirth}).
 *   <li>The catalog's leader asks the members for their groups ({@code MemberSurvey}), and records those that exist
 *       ({@code Adoption}). From then on it begins and retires groups ({@code CatalogLeader}).
 *   <li>Each node compares its replicas with the record ({@code StaticGroups}, {@code UnusedGroups}). Each group's
 *       leader takes the catalog's members ({@code MemberFollower}).
 *   <li>A new node is not ready until the next machine may go ({@code RolloutHold}).
 * </ol>
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.catalog;

import org.jspecify.annotations.NullMarked;
