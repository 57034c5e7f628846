/** Raft option: leadership moves to the healthy member with the highest priority. */
package io.tenon.raft.priority;
