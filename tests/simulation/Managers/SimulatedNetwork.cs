using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// The simulated network between addresses (managers, workers, clients): messages are delayed, lost, duplicated or reordered.
/// </summary>
internal sealed class SimulatedNetwork(World world, SeededRandom random)
{
    private readonly HashSet<(int From, int To)> cuts = [];

    internal SeededRandom Random => random;

    internal int LossPercent { get; set; }

    internal int DoublePercent { get; set; }

    /// <summary>On top of the usual millisecond.</summary>
    internal TimeSpan Slowness { get; set; }

    internal bool IsCut(int from, int to) => cuts.Count > 0 && cuts.Contains((from, to));

    internal void Cut(int from, int to) => cuts.Add((from, to));

    internal void Join(int from, int to) => cuts.Remove((from, to));

    internal void Heal()
    {
        cuts.Clear();
        LossPercent = DoublePercent = 0;
        Slowness = TimeSpan.Zero;
    }

    /// <summary>Now and then a packet takes a long way: others overtake it.</summary>
    internal TimeSpan Delay() =>
        TimeSpan.FromMicroseconds(100 + random.Below(random.Chance(4) ? 40_000 : 900))
            + (Slowness > TimeSpan.Zero ? Slowness * (random.Below(100) / 100.0) : TimeSpan.Zero);

    internal void After(TimeSpan delay, Action act) =>
        world.Time.CreateTimer(static a => ((Action)a!)(), act, delay, Timeout.InfiniteTimeSpan);

    internal DateTimeOffset Now => world.Time.GetUtcNow();

    internal Task WaitAsync(TimeSpan delay) => Task.Delay(delay, world.Time, CancellationToken.None);
}
