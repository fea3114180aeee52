using System.Security.Cryptography;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>Random choices. They have no seed, because a run with real processes cannot be replayed.</summary>
internal static class Chance
{
    /// <summary>A number in [0, 1).</summary>
    internal static double Fraction() => Below(1 << 30) / (double)(1 << 30);

    internal static int Below(int limit) => RandomNumberGenerator.GetInt32(limit);

    internal static T Pick<T>(IReadOnlyList<T> items) => items[Below(items.Count)];
}
