namespace Orchestrator.Worker.Network.Plan;

/// <summary>A binary search for the largest packet that passes a path. It tries the largest size first, which usually ends it.</summary>
/// <param name="Passed">The largest size that has passed.</param>
/// <param name="Limit">The largest size that may still pass.</param>
internal readonly record struct SizeSearch(int Passed, int Limit, bool HasLost = false)
{
    /// <summary>The size of the first probe, which every path carries.</summary>
    internal const int Small = 84;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(150);

    internal bool IsDone => Passed >= Limit;

    internal int Next => HasLost ? (Passed + Limit + 1) / 2 : Limit;

    internal SizeSearch AfterReply() => this with { Passed = Next };

    internal SizeSearch AfterLoss() => new(Passed, Next - 1, HasLost: true);

    /// <summary>The time to wait for the reply to the next probe. The first loss decides the verdict, so it has to be certain.</summary>
    internal TimeSpan TimeoutFor(TimeSpan roundTrip) => (MinTimeout * (HasLost ? 1 : 4)) + (2 * roundTrip);
}
