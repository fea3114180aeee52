using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Fires and resolves alerts, and stores one notification about those that changed. A repetition changes nothing.</summary>
internal sealed record EditAlerts : LeaderCommand
{
    /// <summary>New alerts, and those that have become critical.</summary>
    public IReadOnlyList<Alert> Firing { get; init => field = value ?? []; } = [];

    /// <summary>Of these, only the key and the end are read.</summary>
    public IReadOnlyList<Alert> Resolved { get; init => field = value ?? []; } = [];
}

/// <summary>A receiver has taken a notification, or has refused it for good.</summary>
internal sealed record ConfirmNotification(ulong Number, string Receiver) : LeaderCommand;
