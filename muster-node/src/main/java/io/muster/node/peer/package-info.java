/**
 * Identity, addresses and liveness of this node and its peers.
 *
 * <p>Raft assumes that a node never forgets its log or its vote. This package detects a node that has forgotten them:
 *
 * <ol>
 *   <li>Each data directory has a random id and counts its starts ({@code NodeMetadata}).
 *   <li>Nodes exchange both values in the handshake and store them ({@code PeerRegistry}). The configuration entries in
 *       the log also hold each member's directory id ({@code MemberInfo}).
 *   <li>A node rejects a peer that returns with another directory or with an old copy ({@code AdmissionDecision}).
 *   <li>The rejected node enters quarantine, in which it neither votes nor leads ({@code LocalIdentity}).
 *   <li>Each group's leader readmits the node as a learner with the new directory id. The quarantine ends when those
 *       configurations are committed ({@code LoggedMembership}).
 * </ol>
 *
 * <p>The event loop owns this state. Other threads read published copies.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.peer;

import org.jspecify.annotations.NullMarked;
