namespace Orchestrator.Manager.Backups.State;

/// <summary>A backup cannot be written or opened. The message says why, and what to do.</summary>
public sealed class BackupException(string message, Exception? inner = null) : Exception(message, inner);
