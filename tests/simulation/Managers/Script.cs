using System.Globalization;
using System.Text;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>The settings of a script: the shape of the cluster, and the duration of the faults.</summary>
internal sealed record ScriptSettings(
    ulong Seed, int Managers, int Spares, int Workers, int Clients, int SnapshotEntries, int KeepEntries, int Milliseconds)
{
    internal int AddressCount => Managers + Spares + Workers + Clients;
}

/// <summary>An event of a script: its time, its kind and its arguments.</summary>
internal sealed record ScriptEvent(int At, ScriptEventKind Kind, int A = 0, int B = 0)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{At} {Kind} {A} {B}");
}

/// <summary>The kinds of events. A and B are addresses, counted from zero: managers, workers, clients.</summary>
internal enum ScriptEventKind
{
    /// <summary>Nothing passes from A to B.</summary>
    Cut,

    /// <summary>A is cut off from everybody, both ways.</summary>
    Isolate,

    /// <summary>The managers whose bits are set in A are cut off from the other managers, both ways.</summary>
    Divide,

    /// <summary>All links work again.</summary>
    Heal,

    /// <summary>Manager A loses its power.</summary>
    Crash,

    /// <summary>All managers lose their power at once.</summary>
    CrashAll,

    /// <summary>Manager A comes back, or every one that is down when A is negative.</summary>
    Start,

    /// <summary>Manager A stands still for B milliseconds.</summary>
    Pause,

    /// <summary>Every sync of manager A's disk takes B milliseconds longer.</summary>
    SlowDisk,

    /// <summary>Manager A's disk fails: it stops, and has to be restarted.</summary>
    FailDisk,

    /// <summary>Manager A's clock runs B percent faster (slower when negative) and is B times 100 ms wrong.</summary>
    Skew,

    /// <summary>The leader is asked to hand over to manager A.</summary>
    Transfer,

    /// <summary>A percent of all messages are lost, B percent come twice.</summary>
    Lose,

    /// <summary>Every message takes up to A milliseconds longer.</summary>
    SlowNetwork,

    /// <summary>The leader is asked to take manager A in.</summary>
    Add,

    /// <summary>The leader is asked to remove manager A from Raft.</summary>
    Remove,

    /// <summary>Manager A loses its disk and comes back without.</summary>
    Replace,

    /// <summary>Worker A loses its power, or comes back.</summary>
    Cycle,
}

/// <summary>A cluster and what happens to it: made from a seed, printed, and read back.</summary>
internal sealed record Script(ScriptSettings Settings, IReadOnlyList<ScriptEvent> Events)
{
    /// <param name="workers">With agents and services, or the managers and their clients alone.</param>
    internal static Script Generate(ulong seed, bool workers)
    {
        var random = new SeededRandom(seed * 2 + (workers ? 1u : 0u));
        var settings = new ScriptSettings(
            seed, random.Chance(70) ? 3 : random.Chance(70) ? 5 : 4, random.Chance(35) ? 1 + random.Below(2) : 0, workers ? 3 : 0,
            Clients: 2 + random.Below(2),
            SnapshotEntries: 5 + random.Below(60), KeepEntries: random.Below(20), Milliseconds: (workers ? 12_000 : 8_000) + random.Below(
                12_000));
        var events = new List<ScriptEvent>();
        var max = 2 + random.Below(14);
        for (var i = 0; i < max; i++)
            events.Add(Throw(random, settings));
        for (var i = settings.Spares > 0 ? 2 + random.Below(6) : 0; i > 0; i--)
            events.Add(
                new(random.Below(settings.Milliseconds), random.Chance(60) ? ScriptEventKind.Add : ScriptEventKind.Remove,
                    random.Below(settings.Managers + settings.Spares)));
        // One at most, and none where managers are put out meanwhile: a majority has to be left.
        if (settings.Spares == 0 && random.Chance(25))
            events.Add(new(random.Below(settings.Milliseconds), ScriptEventKind.Replace, random.Below(settings.Managers)));
        return new(settings, [.. events.OrderBy(h => h.At)]);
    }

    private static ScriptEvent Throw(SeededRandom random, ScriptSettings settings)
    {
        var at = random.Below(settings.Milliseconds);
        var manager = random.Below(settings.Managers + settings.Spares);
        return random.Below(100) switch
        {
            < 12 => new(at, ScriptEventKind.Cut, random.Below(settings.AddressCount), random.Below(settings.AddressCount)),
            < 24 => new(at, ScriptEventKind.Isolate, manager),
            < 32 => new(at, ScriptEventKind.Divide, 1 + random.Below((1 << settings.Managers) - 2)),
            < 42 => new(at, ScriptEventKind.Heal),
            < 54 => new(at, ScriptEventKind.Crash, manager),
            < 57 => new(at, ScriptEventKind.CrashAll),
            < 66 => new(at, ScriptEventKind.Start, -1),
            < 72 => new(at, ScriptEventKind.Pause, manager, 200 + random.Below(4000)),
            < 78 => new(at, ScriptEventKind.SlowDisk, manager, random.Chance(30) ? 0 : random.Below(400)),
            < 80 => new(at, ScriptEventKind.FailDisk, manager),
            < 84 => new(at, ScriptEventKind.Skew, manager, random.Below(41) - 20),
            < 89 => new(at, ScriptEventKind.Transfer, manager),
            < 94 => new(at, ScriptEventKind.Lose, random.Below(25), random.Below(25)),
            < 96 => new(at, ScriptEventKind.SlowNetwork, random.Below(120)),
            _ when settings.Workers > 0 => new(at, ScriptEventKind.Cycle, random.Below(settings.Workers)),
            _ => new(at, ScriptEventKind.Crash, manager),
        };
    }

    public override string ToString()
    {
        var text = new StringBuilder();
        var p = Settings;
        text.Append(CultureInfo.InvariantCulture,
            $"{p.Seed} {p.Managers} {p.Spares} {p.Workers} {p.Clients} {p.SnapshotEntries} {p.KeepEntries} {p.Milliseconds}");
        foreach (var scriptEvent in Events)
            text.Append("; ").Append(scriptEvent);
        return text.ToString();
    }

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    internal static Script Parse(string text)
    {
        var parts = text.Split([';', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var n = parts[0].Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(w => ulong.Parse(w, CultureInfo.InvariantCulture))
            .ToArray();
        var settings = new ScriptSettings(n[0], (int)n[1], (int)n[2], (int)n[3], (int)n[4], (int)n[5], (int)n[6], (int)n[7]);
        return new(settings, [.. parts.Skip(1).Select(ParseEvent)]);
    }

    private static ScriptEvent ParseEvent(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new(Number(words[0]), Enum.Parse<ScriptEventKind>(words[1]), Number(words[2]), Number(words[3]));
    }

    private static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);
}
