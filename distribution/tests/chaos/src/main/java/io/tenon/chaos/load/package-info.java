/** Clients that put, read, watch and lease, and record what they saw. */
package io.tenon.chaos.load;
