using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Pauses, resumes or promotes a service's update. The spec stays as it is.</summary>
internal sealed record ControlUpdate(ServiceId Id, UpdateAction Action) : Command;

/// <summary>The request of a <see cref="ControlUpdate"/>.</summary>
[JsonConverter(typeof(StrictEnumConverter<UpdateAction>))]
internal enum UpdateAction
{
    [JsonStringEnumMemberName("pause")] Pause,
    [JsonStringEnumMemberName("resume")] Resume,
    [JsonStringEnumMemberName("promote")] Promote,
}
