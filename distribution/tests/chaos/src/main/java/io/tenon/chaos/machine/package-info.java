/** The disks of members, their faults, and the sandbox that isolates a run from the rest of the machine. */
package io.tenon.chaos.machine;
