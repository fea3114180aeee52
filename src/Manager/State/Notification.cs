using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.State;

/// <summary>One message to the receivers. It is stored until each has taken it, so every leader sends the same one.</summary>
/// <param name="Number">The index of the log entry that made it.</param>
internal sealed record Notification(ulong Number, DateTimeOffset At)
{
    /// <summary>The number of alerts that each of the two lists holds at most.</summary>
    internal const int MaxListed = 50;

    /// <summary>Beyond this number of stored notifications, the oldest one is dropped.</summary>
    internal const int MaxPending = 100;

    public IReadOnlyList<Alert> Firing { get; init => field = value ?? []; } = [];
    public IReadOnlyList<Alert> Resolved { get; init => field = value ?? []; } = [];

    /// <summary>The alerts beyond <see cref="MaxListed"/>.</summary>
    public int MoreFiring { get; init; }

    /// <inheritdoc cref="MoreFiring"/>
    public int MoreResolved { get; init; }

    /// <summary>The ids of the receivers that have not taken it.</summary>
    public IReadOnlyList<string> Receivers { get; init => field = value ?? []; } = [];

    internal bool IsFor(string receiver) => Receivers.Contains(receiver, StringComparer.Ordinal);
}
