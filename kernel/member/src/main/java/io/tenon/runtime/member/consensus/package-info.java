/** Consensus, log and election options of a running member; each can be replaced. */
package io.tenon.runtime.member.consensus;
