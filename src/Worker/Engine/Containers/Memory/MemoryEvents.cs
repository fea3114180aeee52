using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>The connection between the containers and the loop that watches the node's memory. Thread-safe.</summary>
internal sealed class MemoryEvents
{
    private ImmutableList<string> victims = [];
    private volatile bool hasArrivals;
    private volatile string? suspect;
    private volatile int arrivalScore;

    internal Wakeup Reported { get; } = new();

    /// <summary>A program has started since the last <see cref="ClearArrivals"/>, and still has the score of its start.</summary>
    internal bool HasArrivals => hasArrivals;

    /// <summary>The suspect's <see cref="MemoryUser.Name"/>. The loop sets it to null if no program explains the shortage.</summary>
    internal string? Suspect { get => suspect; set => suspect = value; }

    /// <summary>The <c>oom_score_adj</c> with which a program starts now. The loop measures it.</summary>
    internal int ArrivalScore { get => arrivalScore; set => arrivalScore = value; }

    /// <summary>Reports a kill by the kernel for which the node's memory is to blame.</summary>
    /// <param name="victim">As in <see cref="MemoryUser.Name"/>.</param>
    internal void ReportKill(string victim)
    {
        ImmutableInterlocked.Update(ref victims, known => known.Add(victim));
        Reported.Set();
    }

    /// <summary>The victims since the previous call.</summary>
    internal ImmutableList<string> TakeVictims() => Interlocked.Exchange(ref victims, []);

    /// <summary>Call it when the program is listed as running.</summary>
    internal void ReportArrival()
    {
        if (hasArrivals)
            return;
        hasArrivals = true;
        Reported.Set();
    }

    /// <summary>Call it before the users are listed.</summary>
    internal void ClearArrivals() => hasArrivals = false;
}
