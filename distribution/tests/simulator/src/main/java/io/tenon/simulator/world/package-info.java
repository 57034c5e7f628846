/** Time, random numbers and the trace of a run. */
package io.tenon.simulator.world;
