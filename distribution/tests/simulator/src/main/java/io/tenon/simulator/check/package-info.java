/** The invariants, which hold under all faults. */
package io.tenon.simulator.check;
