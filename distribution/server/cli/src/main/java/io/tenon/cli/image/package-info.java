/** The jars of an installation as files, before a framework has them: their flags, and their classes for checks and tools. */
package io.tenon.cli.image;
