package io.meshpay.authority.history;

import io.meshpay.state.journal.format.JournalIdentity;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The journal of an ended epoch, from which history is served.
 *
 * @param folder the directory above {@code journal/}
 * @param archive where its archived segments belong, or null
 * @param knownEnd a position that it is known to have reached; 0 if none
 */
public record StoredJournal(
    Path folder, @Nullable Path archive, JournalIdentity identity, long knownEnd) {}
