/** The rules of managed membership (ADR 52). They have no thread, clock or I/O of their own, so the simulator runs them too. */
package io.tenon.membership.rules;
