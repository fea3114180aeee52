using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The tasks whose output a client asks for: all of a service, or one of them.</summary>
internal sealed record LogScope(ServiceId Service, TaskId? Task = null)
{
    internal bool Includes(ServiceTask task) => task.ServiceId == Service && (Task is null || task.Id == Task);

    internal IEnumerable<ServiceTask> Tasks(ClusterState state) =>
        Task is not { } id ? state.Tasks.OfService(Service) : state.Tasks.Find(id) is { } task ? [task] : [];
}
