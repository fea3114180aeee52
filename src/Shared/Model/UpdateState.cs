using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The state of a service's update or rollback.</summary>
[JsonNames]
public enum UpdateState
{
    [JsonStringEnumMemberName("updating")] Updating,
    [JsonStringEnumMemberName("paused")] Paused,
    [JsonStringEnumMemberName("completed")] Completed,
    [JsonStringEnumMemberName("rollback_started")] RollbackStarted,
    [JsonStringEnumMemberName("rollback_paused")] RollbackPaused,
    [JsonStringEnumMemberName("rollback_completed")] RollbackCompleted,
}
