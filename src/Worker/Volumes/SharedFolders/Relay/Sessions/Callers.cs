namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>The state of a thread that waits for a reply.</summary>
internal enum CallerState
{
    Waiting,

    /// <summary>It has got a signal.</summary>
    Interrupted,

    /// <summary>It has got a signal that ends it.</summary>
    Killed,
}

/// <summary>The programs that make a mount's calls.</summary>
/// <param name="StateOf">Takes a thread.</param>
/// <param name="NoteHolder">Takes a thread that gets a lock, and returns its container; null: it is in none.</param>
/// <param name="EndHolder">Kills a container.</param>
internal sealed record Callers(Func<int, CallerState> StateOf, Func<int, string?> NoteHolder, Action<string> EndHolder);
