namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The failures of restic that its callers tell apart.</summary>
internal enum ResticFailure
{
    Other,

    /// <summary>The back end has responded, and has no repository at that place.</summary>
    NoRepository,

    Locked,

    /// <summary>A file that was listed cannot be loaded. Beside a command without a lock, a prune may have deleted it.</summary>
    MissingFile,
}

/// <summary>A backup or a restore has failed. The message is for the operator, says what to do, and holds no secret.</summary>
public sealed class ResticException(string message, Exception? inner = null) : IOException(message, inner)
{
    internal ResticFailure Failure { get; init; }
}
