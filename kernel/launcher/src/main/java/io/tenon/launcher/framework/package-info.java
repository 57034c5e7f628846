/** The framework of a node, for a server and for the host of embedded members. */
package io.tenon.launcher.framework;
