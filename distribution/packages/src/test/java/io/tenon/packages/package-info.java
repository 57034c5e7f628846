/** Tests of the archive, the container image and the Debian package, each where there is no Java. */
package io.tenon.packages;
