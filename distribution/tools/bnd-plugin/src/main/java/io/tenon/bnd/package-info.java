/** The plugin with which bnd embeds the libraries of a bundle (ADR 92). */
package io.tenon.bnd;
