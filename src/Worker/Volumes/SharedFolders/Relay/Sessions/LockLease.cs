namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>
/// Ends the holders of a client's locks before another client can get them. A server keeps the locks of a silent client, and a new server
/// grants none, for <see cref="ServerWait"/>. The client's own times add up to less.
/// </summary>
internal sealed class LockLease(HeldLocks locks, Action<string> endHolder, TimeProvider time)
{
    /// <summary>The locks hold so long after the server has last heard from the client.</summary>
    internal static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    /// <summary>A program that gets an error usually closes the file, and so gives its lock up by itself.</summary>
    internal static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(2);

    internal static readonly TimeSpan ServerWait = TimeSpan.FromSeconds(25);

    private long renewedAt = time.GetTimestamp();
    private long? lostAt;

    /// <summary>A program still believes in a lock that it has lost.</summary>
    internal bool HasLostLocks => locks.All.Any(held => held.File.IsLost);

    internal void Renew(long heardAt) => renewedAt = heardAt;

    /// <param name="server">Null: there is none.</param>
    internal void Enforce(ServerConnection? server)
    {
        if (time.GetElapsedTime(renewedAt) >= Duration)
        {
            foreach (var held in locks.All)
                ClientState.Lose(held.File, server);
        }

        lostAt = HasLostLocks ? lostAt ?? time.GetTimestamp() : null;
        if (lostAt is { } since && time.GetElapsedTime(since) >= CloseTime)
            End(locks.All.Where(held => held.File.IsLost));
    }

    internal void EndAll() => End(locks.All);

    private void End(IEnumerable<HeldLock> lost)
    {
        var ended = lost.ToList();
        foreach (var container in ended.Select(held => held.Container).OfType<string>().Distinct(StringComparer.Ordinal))
            endHolder(container);
        foreach (var file in ended.Select(held => held.File).Distinct())
            locks.RemoveTakenWith(file);
        lostAt = null;
    }
}
