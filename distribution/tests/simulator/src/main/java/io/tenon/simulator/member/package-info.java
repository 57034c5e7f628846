/** One member, with all parts of a real one, on a simulated machine. */
package io.tenon.simulator.member;
