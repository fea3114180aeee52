namespace Orchestrator.Manager.State.Commands;

/// <summary>The result of a reconciler: the commands to write, and when to run it again if nothing changes before.</summary>
internal sealed record Decision(IReadOnlyList<Command> Commands, DateTimeOffset? WakeAt = null)
{
    internal static Decision Nothing { get; } = new([]);

    /// <summary>The earlier of two times to wake, either of which may be absent.</summary>
    internal static DateTimeOffset? Earlier(DateTimeOffset? a, DateTimeOffset? b) => a is null ? b : b is null || a < b ? a : b;

    internal static DateTimeOffset Later(DateTimeOffset a, DateTimeOffset b) => a > b ? a : b;
}
