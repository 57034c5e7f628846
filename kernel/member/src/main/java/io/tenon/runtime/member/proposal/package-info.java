/** Requests between their proposal and their answer. */
package io.tenon.runtime.member.proposal;
