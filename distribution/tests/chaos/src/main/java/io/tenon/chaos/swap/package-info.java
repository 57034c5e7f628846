/** Swaps storage engines under load. */
package io.tenon.chaos.swap;
