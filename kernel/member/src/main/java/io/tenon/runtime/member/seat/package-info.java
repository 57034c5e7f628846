/**
 * The places of a running member's providers: engine, state machines, watch port, election options, transports, log and consensus. Each
 * contract has a {@link io.tenon.runtime.member.seat.Seat}, and each seat lets its provider be replaced while the member serves.
 */
package io.tenon.runtime.member.seat;
