/** Addresses of the other members, and the messages between consensus and the transports. */
package io.tenon.runtime.member.peer;
