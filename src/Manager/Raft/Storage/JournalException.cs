namespace Orchestrator.Manager.Raft.Storage;

/// <summary>The journal cannot be used; the message tells the operator why.</summary>
public class JournalException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Its content cannot be trusted, so another attempt does not help.</summary>
    public bool IsDamage { get; init; }
}

/// <summary>The journal's keys are encrypted, and the unlock key is missing or wrong.</summary>
public sealed class JournalLockedException(string message, Exception? inner = null) : JournalException(message, inner);

/// <summary>The journal's server is unreachable, full or read-only. The journal can be opened again when the server takes writes.</summary>
public sealed class JournalUnavailableException(string message, Exception? inner = null) : JournalException(message, inner)
{
    /// <summary>Searches the failure and its causes for this exception. Returns null if it is not found.</summary>
    public static JournalUnavailableException? In(Exception? failure) =>
        failure is null or JournalUnavailableException ? (JournalUnavailableException?)failure : In(failure.InnerException);
}

/// <summary>
/// Another session holds the journal: another daemon's, or this daemon's old one, whose end the server has not noticed yet.
/// </summary>
internal sealed class JournalInUseException(string message, Exception? inner = null) : JournalException(message, inner);
