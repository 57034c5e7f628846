/** The apply loop: applies committed entries to the state machines, and answers their callers. */
package io.tenon.runtime.member.apply;
