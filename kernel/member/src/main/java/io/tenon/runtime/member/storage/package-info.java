/** Saves the rows of all state machines in the engine, and manages the engines' folders. */
package io.tenon.runtime.member.storage;
