using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Pauses, resumes or promotes a service's update, or pauses or resumes a job's schedule. The spec stays as it is.</summary>
internal sealed record ControlUpdate(ServiceId Id, UpdateAction Action) : Command;

/// <summary>The leader's verdict that too many of a canary's requests have failed. The update's plan reacts to it.</summary>
/// <param name="ResumedAt">That of the update's status when the requests were counted.</param>
internal sealed record FailCanary(ServiceId Id, ulong SpecVersion, DateTimeOffset? ResumedAt, string Reason) : LeaderCommand;

/// <summary>The leader's finding about a service's requests. Null: they no longer fail.</summary>
internal sealed record SetFailingRequests(ServiceId Id, RequestFailure? Failure) : LeaderCommand;

/// <summary>The request of a <see cref="ControlUpdate"/>.</summary>
[JsonNames]
internal enum UpdateAction
{
    [JsonStringEnumMemberName("pause")] Pause,
    [JsonStringEnumMemberName("resume")] Resume,
    [JsonStringEnumMemberName("promote")] Promote,
}
