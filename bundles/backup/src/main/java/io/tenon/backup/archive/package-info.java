/** The format of a continuous backup (docs/formats/backup.md): its objects, how they are written, and how a state is recovered from them. */
package io.tenon.backup.archive;
