/** The network between members, and its faults. */
package io.tenon.chaos.network;
