/** The event loops of the client ports, and the share of their time that each connection gets. */
package io.tenon.listener.loop;
