using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>A node of 1000 MiB, whose reserve is 100 MiB. It is sampled as the loop does it, and records what the plans decide.</summary>
internal sealed class MemoryScene
{
    private const long Mebi = 1 << 20;

    private readonly Dictionary<string, MemoryUser> users = [];
    private MemoryStalls stalls = new(new(TimeSpan.Zero, 1000 * Mebi, 1000 * Mebi));
    private MemoryGrowth growth = new();
    private MemorySample last = new(TimeSpan.Zero, 1000 * Mebi, 1000 * Mebi);
    private List<string> killed = [];

    /// <summary>The mebibytes of programs outside containers.</summary>
    internal double Outside { get; set; }

    internal long Swap { get; init; }

    /// <summary>The share of time in which each user waits. Another name adds only to the stalls of the host.</summary>
    internal Dictionary<string, double> Waits { get; } = [];

    internal string? Suspect => growth.Suspect?.Name;

    internal HashSet<string> Suspects { get; } = [];

    internal List<string> Evicted { get; } = [];

    internal bool WasShort { get; private set; }

    internal int Listings { get; private set; }

    internal void Set(string key, double mebibytes, Func<MemoryUser, MemoryUser>? change = null)
    {
        var user = (users.GetValueOrDefault(key) ?? new(key.Split('.')[0], 0) { Key = key }) with { Bytes = (long)(mebibytes * Mebi) };
        users[key] = change?.Invoke(user) ?? user;
    }

    /// <summary>Starts a program, and lets it rest for an hour.</summary>
    internal void Hold(string key, double mebibytes, Func<MemoryUser, MemoryUser>? change = null)
    {
        Run(5);
        Set(key, mebibytes, change);
        Run(3600);
        Suspects.Clear();
    }

    internal void ReportKill(string name) => killed.Add(name);

    /// <param name="act">Gets the seconds since the start of this call, before each sample.</param>
    internal void Run(double seconds, Action<double>? act = null)
    {
        var start = last.At;
        while ((last.At - start).TotalSeconds < seconds)
        {
            var step = ShortagePlan.Interval(stalls.Last, last);
            act?.Invoke(Math.Min(seconds, (last.At + step - start).TotalSeconds));
            foreach (var user in users.Values.ToList())
                users[user.Key] = user with { Stalled = user.Stalled + (step * Waits.GetValueOrDefault(user.Name)) };
            var left = last.Total - users.Values.Sum(user => user.Bytes) - (long)(Outside * Mebi);
            last = new(last.At + step, last.Total, left)
            {
                Stalled = last.Stalled + (step * Waits.Values.DefaultIfEmpty().Max()), FreeSwap = Swap * Mebi,
            };
            if (killed.Count > 0 || Listings == 0 || ShortagePlan.NeedsUsers(stalls.Last, last))
                Decide(last with { Users = [.. users.Values] });
        }
    }

    private void Decide(MemorySample listed)
    {
        Listings++;
        (growth, killed) = (SuspectPlan.Next(growth, listed, killed), []);
        stalls = ShortagePlan.Next(stalls, listed);
        WasShort |= ShortagePlan.IsThrashing(stalls);
        if (Suspect is not null)
            Suspects.Add(Suspect);
        if (EvictionPlan.Choose(stalls, Suspect) is not { } victim)
            return;
        Evicted.Add(victim.Key);
        users.Remove(victim.Key);
        stalls = new(stalls.Last);
    }
}
