/** The data directory: its layout, and whether log and engine are consistent. */
package io.tenon.runtime.member.folder;
