using System.Globalization;

namespace Orchestrator.Tests.Simulation;

/// <summary>
/// The seeds of every simulation. <c>SIM_TIMES</c> multiplies their number, <c>SIM_FROM</c> is the first seed, and <c>SIM_SEED</c> replays
/// one seed.
/// </summary>
internal static class Seeds
{
#if DEBUG
    /// <summary>A plain <c>dotnet test</c> runs code that is not optimised.</summary>
    private const string DefaultTimes = "0.1";
#else
    private const string DefaultTimes = "1";
#endif

    private static readonly double Times = double.Parse(Variable("SIM_TIMES") ?? DefaultTimes, CultureInfo.InvariantCulture);
    private static readonly ulong First = ulong.Parse(Variable("SIM_SEED") ?? Variable("SIM_FROM") ?? "1", CultureInfo.InvariantCulture);
    private static readonly bool IsReplay = Variable("SIM_SEED") is not null;

    /// <summary>True if all default seeds run. The minimum totals of elections, commits and faults are set for those seeds.</summary>
    internal static bool IncludeDefault => !IsReplay && First == 1 && Times >= 1;

    /// <param name="count">The number of seeds in a normal run.</param>
    internal static IEnumerable<ulong> Take(int count) =>
        Enumerable.Range(0, IsReplay ? 1 : (int)Math.Ceiling(count * Times)).Select(offset => First + (ulong)offset);

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? text : null;
}
