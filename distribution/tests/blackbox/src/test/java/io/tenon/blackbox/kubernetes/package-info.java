/** Accidents in a real control plane, with its controllers running, and their recovery. */
package io.tenon.blackbox.kubernetes;
