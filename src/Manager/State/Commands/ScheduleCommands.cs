using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Queues a run of a job, on a client's request. The run's iteration is the index of this entry.</summary>
internal sealed record RunJob(ServiceId Id) : Command;

/// <summary>Ends the oldest run of a job that has not ended, on a client's request.</summary>
internal sealed record CancelRun(ServiceId Id) : Command;

/// <summary>Records the scheduled times that have come, and the next one. The leader computes them: hosts differ in their zones.</summary>
/// <param name="From">The next time that the job had when this was planned. With another one, the command does nothing.</param>
internal sealed record AdvanceSchedule(ServiceId Id, ulong SpecVersion, DateTimeOffset? From, DateTimeOffset? Next) : LeaderCommand
{
    public IReadOnlyList<TimeRange> Handled { get; init => field = value ?? []; } = [];

    /// <summary>Queued, skipped or missed. Apply numbers them.</summary>
    public IReadOnlyList<JobRun> Runs { get; init => field = value ?? []; } = [];
    public string? Problem { get; init; }
}

/// <summary>Makes a queued run the job's present one, so that its slots get tasks.</summary>
internal sealed record StartRun(ServiceId Id, int Number) : LeaderCommand;

/// <summary>Records the result of a run. The tasks that it still has are then stopped.</summary>
internal sealed record EndRun(ServiceId Id, int Number, RunState State, DateTimeOffset EndedAt) : LeaderCommand
{
    public int? ExitCode { get; init; }
    public string? Reason { get; init; }
}
