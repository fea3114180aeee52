using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>Passes the kills for which the node's memory is to blame to the loop that watches that memory. Thread-safe.</summary>
internal sealed class MemoryKills
{
    private string? lastVictim;

    internal Wakeup Reported { get; } = new();

    /// <param name="victim">As in <see cref="MemoryUser.Name"/>.</param>
    internal void Report(string victim)
    {
        Volatile.Write(ref lastVictim, victim);
        Reported.Set();
    }

    /// <summary>The last victim since the previous call; null if there was no kill.</summary>
    internal string? Take() => Interlocked.Exchange(ref lastVictim, null);
}
