using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Fires and resolves alerts, and stores one notification about those that changed. A repetition changes nothing.</summary>
internal sealed record EditAlerts : LeaderCommand
{
    /// <summary>New alerts, and those that have become critical or have another cause.</summary>
    public IReadOnlyList<Alert> Firing { get; init => field = value ?? []; } = [];

    /// <summary>Of these, only the key and the end are read.</summary>
    public IReadOnlyList<Alert> Resolved { get; init => field = value ?? []; } = [];
}

/// <summary>A receiver has taken a notification, or has refused it for good.</summary>
internal sealed record ConfirmNotification(ulong Number, string Receiver) : LeaderCommand;

/// <summary>Stores a daily check of images together with its notice, so that neither exists alone.</summary>
internal sealed record RecordImageCheck(ImageCheck Check) : LeaderCommand
{
    public Alert? Notice { get; init; }
}

/// <summary>Keeps and forgets past problems, and stores one notification about the events among the new ones.</summary>
internal sealed record EditProblems : LeaderCommand
{
    /// <summary>A record that a client has written in the meantime stays.</summary>
    public IReadOnlyList<ProblemRecord> Added { get; init => field = value ?? []; } = [];

    /// <summary>Of these, only the key and the end of the silence are read: a silence that was renewed in the meantime stays.</summary>
    public IReadOnlyList<ProblemRecord> Removed { get; init => field = value ?? []; } = [];

    /// <summary>Each is announced if the record with its key is added.</summary>
    public IReadOnlyList<Alert> Events { get; init => field = value ?? []; } = [];
}

/// <summary>Stores a person's acknowledgements or silence.</summary>
internal sealed record MarkProblems(IReadOnlyList<ProblemRecord> Records) : Command
{
    public IReadOnlyList<ProblemRecord> Records { get; init => field = value ?? []; } = Records ?? [];
}
