/** The platform on which members with managed membership run: pods, their disks, addresses and lists of peers, and the checks of ADR 52. */
package io.tenon.simulator.managed;
