/** Fair queues for the calls of clients, and their optional limits. */
package io.tenon.fairness;
