using System.Globalization;

namespace Orchestrator.Shared.Settings;

/// <summary>Shortens the waits that no setting changes, in the hosts of <c>orch lab up --speed</c>.</summary>
public static class LongWaits
{
    /// <summary>
    /// Only <c>orch lab</c> sets it, to the same value in all hosts. Nodes that disagree about a lease could write to a volume at once.
    /// </summary>
    public const string SpeedVariable = "ORCH_LAB_SPEED";

    /// <summary>A shorter lease would not outlast an election.</summary>
    public const int MaxSpeed = 3;

    private static readonly int Speed = ReadSpeed(Environment.GetEnvironmentVariable(SpeedVariable));

    /// <summary>The length of a wait that takes so many seconds outside of a lab.</summary>
    public static TimeSpan FromSeconds(int seconds) => TimeSpan.FromSeconds(seconds) / Speed;

    /// <summary>A value that no lab sets changes nothing.</summary>
    internal static int ReadSpeed(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var speed) && speed is >= 1 and <= MaxSpeed ? speed : 1;
}
