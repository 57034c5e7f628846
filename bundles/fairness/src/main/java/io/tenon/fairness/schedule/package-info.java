/**
 * Fair queues for the calls of clients (ADR 73). {@code FairnessFilter} has the lock, the clock and the timer. All decisions are made by {@code FairScheduler},
 * a state machine that tests drive in virtual time.
 */
package io.tenon.fairness.schedule;
