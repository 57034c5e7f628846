/** Swaps the storage engine while it serves: a copy is filled, catches up, and replaces it (docs/adr/0015). */
package io.tenon.runtime.member.swap;
